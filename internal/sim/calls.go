//go:build linux && amd64

package sim

import (
	"syscall"

	"github.com/fallacy-dev/fallacy/internal/sim/guest"
)

// call is a system call, and all that the machine needs to know of it.
type call struct {
	name  string
	args  int                                 // how many it has: other registers hold leftovers
	do    func(m *Machine, t *thread, a args) // answers it, and leaves the result in t.ret
	paths paths                               // its arguments that are paths

	// free is set for calls that never stop: the real kernel answers them at full speed.
	free bool
	// direct is set for calls that the machine makes in place of the thread, if their paths are in the directories of its
	// host: see directcalls.go. On a host with an image it does so with all whose paths are not inProcess.
	direct bool
	// inside is set for calls that programs answer themselves where they can: see patch.go and fast/fast.c.
	inside bool
}

// args are what a call was given.
type args [6]uint64

// paths are the arguments of a call that are paths.
type paths []pathArg

// pathArg is an argument that is a path, and what the call does with it.
type pathArg struct {
	dir, path int8 // arguments: the descriptor of the directory that the path begins at, or noDir, and the path
	how       uint8
}

// noDir is the dir of a path that begins at the working directory.
const noDir = -1

const (
	follows    = 1 << iota // a symbolic link at its end
	enters                 // it changes the directory that the path is in
	writes                 // it changes the file
	inProcess              // the process has to make the call itself
	linkTarget             // it is what a symbolic link is to lead to, and not looked up
)

// calls are the system calls that the machine knows, by number. Calls that open files say by their flags how they use
// their paths: see pathsOf.
var calls = [...]call{
	// Time.
	syscall.SYS_CLOCK_GETTIME:    {name: "clock_gettime", args: 2, do: clockGettime},
	syscall.SYS_GETTIMEOFDAY:     {name: "gettimeofday", args: 2, do: gettimeofday},
	syscall.SYS_TIME:             {name: "time", args: 1, do: timeCall},
	syscall.SYS_CLOCK_GETRES:     {name: "clock_getres", args: 2, do: clockGetres},
	syscall.SYS_TIMES:            {name: "times", args: 1, do: times},
	syscall.SYS_GETRUSAGE:        {name: "getrusage", args: 2, do: getrusage},
	syscall.SYS_NANOSLEEP:        {name: "nanosleep", args: 2, do: nanosleep, inside: true},
	syscall.SYS_CLOCK_NANOSLEEP:  {name: "clock_nanosleep", args: 4, do: clockNanosleep, inside: true},
	syscall.SYS_ALARM:            {name: "alarm", args: 1, do: alarm},
	syscall.SYS_SETITIMER:        {name: "setitimer", args: 3, do: setitimer},
	syscall.SYS_GETITIMER:        {name: "getitimer", args: 2, do: getitimer},
	syscall.SYS_TIMER_CREATE:     {name: "timer_create", args: 3, do: timerCreate},
	syscall.SYS_TIMER_SETTIME:    {name: "timer_settime", args: 4, do: timerSettime},
	syscall.SYS_TIMER_GETTIME:    {name: "timer_gettime", args: 2, do: timerGettime},
	syscall.SYS_TIMER_GETOVERRUN: {name: "timer_getoverrun", args: 1, do: nothing},
	syscall.SYS_TIMER_DELETE:     {name: "timer_delete", args: 1, do: timerDelete},

	// Threads and processes, and whose turn it is.
	syscall.SYS_CLONE:              {name: "clone", args: 5, do: cloneCall},
	syscall.SYS_FORK:               {name: "fork", args: 0, do: cloneCall},
	syscall.SYS_VFORK:              {name: "vfork", args: 0, do: cloneCall},
	sysClone3:                      {name: "clone3", args: 2, do: absent},
	syscall.SYS_EXECVE:             {name: "execve", args: 3, do: execve, paths: paths{{noDir, 0, follows | inProcess}}},
	syscall.SYS_EXIT:               {name: "exit", args: 1, do: exit},
	syscall.SYS_EXIT_GROUP:         {name: "exit_group", args: 1, do: exitGroup},
	syscall.SYS_WAIT4:              {name: "wait4", args: 4, do: wait4},
	syscall.SYS_WAITID:             {name: "waitid", args: 5, do: waitid},
	syscall.SYS_GETPID:             {name: "getpid", args: 0, do: getpid, inside: true},
	syscall.SYS_GETTID:             {name: "gettid", args: 0, do: gettid, inside: true},
	syscall.SYS_GETPPID:            {name: "getppid", args: 0, do: getppid},
	syscall.SYS_GETPGRP:            {name: "getpgrp", args: 0, do: getpgid},
	syscall.SYS_GETPGID:            {name: "getpgid", args: 1, do: getpgid},
	syscall.SYS_GETSID:             {name: "getsid", args: 1, do: getpgid},
	syscall.SYS_SETSID:             {name: "setsid", args: 0, do: setsid},
	syscall.SYS_SETPGID:            {name: "setpgid", args: 2, do: setpgid},
	syscall.SYS_SET_TID_ADDRESS:    {name: "set_tid_address", args: 1, do: setTidAddress},
	syscall.SYS_PRCTL:              {name: "prctl", args: 2, do: prctl},
	syscall.SYS_PTRACE:             {name: "ptrace", args: 4, do: notPermitted},
	syscall.SYS_FUTEX:              {name: "futex", args: 6, do: futex, inside: true},
	syscall.SYS_SCHED_YIELD:        {name: "sched_yield", args: 0, do: schedYield, inside: true},
	syscall.SYS_SCHED_GETAFFINITY:  {name: "sched_getaffinity", args: 3, do: schedGetaffinity},
	syscall.SYS_SCHED_SETAFFINITY:  {name: "sched_setaffinity", args: 3, do: nothing},
	syscall.SYS_SCHED_SETSCHEDULER: {name: "sched_setscheduler", args: 3, do: nothing},
	syscall.SYS_SCHED_GETSCHEDULER: {name: "sched_getscheduler", args: 1, do: nothing},
	syscall.SYS_SCHED_SETPARAM:     {name: "sched_setparam", args: 2, do: nothing},
	syscall.SYS_SCHED_GETPARAM:     {name: "sched_getparam", args: 2, do: schedGetparam},
	syscall.SYS_IOPRIO_SET:         {name: "ioprio_set", args: 3, do: nothing},
	syscall.SYS_IOPRIO_GET:         {name: "ioprio_get", args: 2, do: nothing},
	309:                            {name: "getcpu", args: 2, do: getcpu},
	324:                            {name: "membarrier", args: 3, do: absent},

	// Signals.
	syscall.SYS_KILL:            {name: "kill", args: 2, do: kill},
	syscall.SYS_TKILL:           {name: "tkill", args: 2, do: tkill},
	syscall.SYS_TGKILL:          {name: "tgkill", args: 3, do: tgkill},
	sysPidfdOpen:                {name: "pidfd_open", args: 2, do: absent},
	sysPidfdSend:                {name: "pidfd_send_signal", args: 4, do: absent},
	syscall.SYS_PAUSE:           {name: "pause", args: 0, do: pauseCall},
	syscall.SYS_RT_SIGSUSPEND:   {name: "rt_sigsuspend", args: 2, do: sigsuspend},
	syscall.SYS_RT_SIGTIMEDWAIT: {name: "rt_sigtimedwait", args: 4, do: sigtimedwait},
	sysSignalfd:                 {name: "signalfd", args: 3, do: signalfd},
	sysSignalfd4:                {name: "signalfd4", args: 4, do: signalfd},

	// Users, and what they may do.
	syscall.SYS_GETUID:    {name: "getuid", args: 0, do: getuid},
	syscall.SYS_GETEUID:   {name: "geteuid", args: 0, do: getuid},
	syscall.SYS_GETGID:    {name: "getgid", args: 0, do: getuid},
	syscall.SYS_GETEGID:   {name: "getegid", args: 0, do: getuid},
	syscall.SYS_SETUID:    {name: "setuid", args: 1, do: setuid},
	syscall.SYS_SETREUID:  {name: "setreuid", args: 2, do: setuid},
	syscall.SYS_SETRESUID: {name: "setresuid", args: 3, do: setuid},
	syscall.SYS_SETGID:    {name: "setgid", args: 1, do: setuid},
	syscall.SYS_SETREGID:  {name: "setregid", args: 2, do: setuid},
	syscall.SYS_SETRESGID: {name: "setresgid", args: 3, do: setuid},
	syscall.SYS_GETRESUID: {name: "getresuid", args: 3, do: getresuid},
	syscall.SYS_GETRESGID: {name: "getresgid", args: 3, do: getresuid},
	syscall.SYS_SETFSUID:  {name: "setfsuid", args: 1, do: getuid},
	syscall.SYS_SETFSGID:  {name: "setfsgid", args: 1, do: getuid},
	syscall.SYS_GETGROUPS: {name: "getgroups", args: 2, do: getgroups},
	syscall.SYS_SETGROUPS: {name: "setgroups", args: 2, do: setgroups},
	syscall.SYS_CAPGET:    {name: "capget", args: 2, do: capget},
	syscall.SYS_CAPSET:    {name: "capset", args: 2, do: capset},

	// The machine, and what it gives.
	syscall.SYS_UNAME:   {name: "uname", args: 1, do: uname},
	syscall.SYS_SYSINFO: {name: "sysinfo", args: 1, do: sysinfo},
	sysGetrandom:        {name: "getrandom", args: 3, do: getrandom},

	// Memory.
	syscall.SYS_MMAP:          {name: "mmap", args: 6, do: mapMemory},
	syscall.SYS_MSYNC:         {name: "msync", args: 3, do: syncMapping},
	syscall.SYS_MLOCKALL:      {name: "mlockall", args: 1, do: nothing},
	syscall.SYS_MUNLOCKALL:    {name: "munlockall", args: 0, do: nothing},
	syscall.SYS_MBIND:         {name: "mbind", args: 6, do: absent},
	syscall.SYS_SET_MEMPOLICY: {name: "set_mempolicy", args: 3, do: absent},
	syscall.SYS_GET_MEMPOLICY: {name: "get_mempolicy", args: 5, do: absent},
	330:                       {name: "pkey_alloc", args: 2, do: absent},
	syscall.SYS_SHMGET:        {name: "shmget", args: 3, do: shmget},
	syscall.SYS_SHMAT:         {name: "shmat", args: 3, do: shmUse},
	syscall.SYS_SHMCTL:        {name: "shmctl", args: 3, do: shmUse},
	syscall.SYS_SHMDT:         {name: "shmdt", args: 1, do: passOn},

	// Files by their paths.
	syscall.SYS_OPEN:              {name: "open", args: 3, do: open, paths: paths{{noDir, 0, inProcess}}},
	syscall.SYS_OPENAT:            {name: "openat", args: 4, do: open, paths: paths{{0, 1, inProcess}}},
	syscall.SYS_CREAT:             {name: "creat", args: 2, do: open, paths: paths{{noDir, 0, inProcess}}},
	syscall.SYS_STAT:              {name: "stat", args: 2, do: stat, paths: paths{{noDir, 0, follows}}, direct: true},
	syscall.SYS_LSTAT:             {name: "lstat", args: 2, do: stat, paths: paths{{noDir, 0, 0}}, direct: true},
	sysNewfstatat:                 {name: "newfstatat", args: 4, do: stat, paths: paths{{0, 1, follows}}, direct: true, inside: true},
	sysStatx:                      {name: "statx", args: 5, do: absent},
	syscall.SYS_READLINK:          {name: "readlink", args: 3, do: readlink, paths: paths{{noDir, 0, inProcess}}},
	syscall.SYS_READLINKAT:        {name: "readlinkat", args: 4, do: readlink, paths: paths{{0, 1, inProcess}}},
	syscall.SYS_ACCESS:            {name: "access", args: 2, do: passOn, paths: paths{{noDir, 0, follows}}, direct: true},
	syscall.SYS_FACCESSAT:         {name: "faccessat", args: 3, do: passOn, paths: paths{{0, 1, follows}}, direct: true},
	sysFaccessat2:                 {name: "faccessat2", args: 4, do: passOn, paths: paths{{0, 1, follows}}, direct: true},
	syscall.SYS_GETCWD:            {name: "getcwd", args: 2, do: getcwd},
	syscall.SYS_CHDIR:             {name: "chdir", args: 1, do: chdir, paths: paths{{noDir, 0, follows | inProcess}}},
	syscall.SYS_CHROOT:            {name: "chroot", args: 1, do: chroot, paths: paths{{noDir, 0, follows}}},
	syscall.SYS_MKDIR:             {name: "mkdir", args: 2, do: makeFile, paths: paths{{noDir, 0, enters}}},
	syscall.SYS_MKDIRAT:           {name: "mkdirat", args: 3, do: makeFile, paths: paths{{0, 1, enters}}},
	syscall.SYS_RMDIR:             {name: "rmdir", args: 1, do: unlink, paths: paths{{noDir, 0, enters}}, direct: true},
	syscall.SYS_MKNOD:             {name: "mknod", args: 3, do: makeFile, paths: paths{{noDir, 0, enters}}},
	syscall.SYS_MKNODAT:           {name: "mknodat", args: 4, do: makeFile, paths: paths{{0, 1, enters}}},
	syscall.SYS_LINK:              {name: "link", args: 2, do: linkFile, paths: paths{{noDir, 0, enters | writes}, {noDir, 1, enters}}},
	syscall.SYS_LINKAT:            {name: "linkat", args: 5, do: linkFile, paths: paths{{0, 1, enters | writes}, {2, 3, enters}}},
	syscall.SYS_SYMLINK:           {name: "symlink", args: 2, do: makeFile, paths: paths{{noDir, 1, enters}, {noDir, 0, linkTarget}}},
	syscall.SYS_SYMLINKAT:         {name: "symlinkat", args: 3, do: makeFile, paths: paths{{1, 2, enters}, {noDir, 0, linkTarget}}},
	syscall.SYS_RENAME:            {name: "rename", args: 2, do: rename, paths: paths{{noDir, 0, enters}, {noDir, 1, enters}}, direct: true},
	syscall.SYS_RENAMEAT:          {name: "renameat", args: 4, do: rename, paths: paths{{0, 1, enters}, {2, 3, enters}}, direct: true},
	sysRenameat2:                  {name: "renameat2", args: 5, do: rename, paths: paths{{0, 1, enters}, {2, 3, enters}}, direct: true},
	syscall.SYS_UNLINK:            {name: "unlink", args: 1, do: unlink, paths: paths{{noDir, 0, enters}}, direct: true},
	syscall.SYS_UNLINKAT:          {name: "unlinkat", args: 3, do: unlink, paths: paths{{0, 1, enters}}, direct: true},
	syscall.SYS_TRUNCATE:          {name: "truncate", args: 2, do: truncate, paths: paths{{noDir, 0, follows | enters | writes | inProcess}}},
	syscall.SYS_STATFS:            {name: "statfs", args: 2, do: statfs, paths: paths{{noDir, 0, follows | inProcess}}},
	syscall.SYS_CHMOD:             {name: "chmod", args: 2, do: changeOwner, paths: paths{{noDir, 0, follows}}},
	syscall.SYS_FCHMODAT:          {name: "fchmodat", args: 3, do: changeOwner, paths: paths{{0, 1, follows}}},
	sysFchmodat2:                  {name: "fchmodat2", args: 4, do: changeOwner, paths: paths{{0, 1, follows}}},
	syscall.SYS_CHOWN:             {name: "chown", args: 3, do: changeOwner, paths: paths{{noDir, 0, follows}}},
	syscall.SYS_LCHOWN:            {name: "lchown", args: 3, do: changeOwner, paths: paths{{noDir, 0, 0}}},
	syscall.SYS_FCHOWNAT:          {name: "fchownat", args: 5, do: changeOwner, paths: paths{{0, 1, follows}}},
	syscall.SYS_UTIME:             {name: "utime", args: 2, do: setTimes, paths: paths{{noDir, 0, follows}}},
	syscall.SYS_UTIMES:            {name: "utimes", args: 2, do: setTimes, paths: paths{{noDir, 0, follows}}},
	syscall.SYS_FUTIMESAT:         {name: "futimesat", args: 3, do: setTimes, paths: paths{{0, 1, follows}}},
	syscall.SYS_UTIMENSAT:         {name: "utimensat", args: 4, do: setTimes, paths: paths{{0, 1, follows}}},
	syscall.SYS_GETXATTR:          {name: "getxattr", args: 4, do: attributes},
	syscall.SYS_LGETXATTR:         {name: "lgetxattr", args: 4, do: attributes},
	syscall.SYS_SETXATTR:          {name: "setxattr", args: 5, do: attributes},
	syscall.SYS_LSETXATTR:         {name: "lsetxattr", args: 5, do: attributes},
	syscall.SYS_LISTXATTR:         {name: "listxattr", args: 3, do: attributes},
	syscall.SYS_LLISTXATTR:        {name: "llistxattr", args: 3, do: attributes},
	syscall.SYS_REMOVEXATTR:       {name: "removexattr", args: 2, do: attributes},
	syscall.SYS_LREMOVEXATTR:      {name: "lremovexattr", args: 2, do: attributes},
	syscall.SYS_INOTIFY_INIT:      {name: "inotify_init", args: 0, do: inotifyInit},
	syscall.SYS_INOTIFY_INIT1:     {name: "inotify_init1", args: 1, do: inotifyInit},
	syscall.SYS_INOTIFY_ADD_WATCH: {name: "inotify_add_watch", args: 3, do: inotifyAdd, paths: paths{{noDir, 1, follows | inProcess}}},
	syscall.SYS_INOTIFY_RM_WATCH:  {name: "inotify_rm_watch", args: 2, do: inotifyRemove},

	// Open files.
	syscall.SYS_CLOSE:        {name: "close", args: 1, do: closeCall, inside: true},
	sysCloseRange:            {name: "close_range", args: 3, do: closeRange},
	syscall.SYS_DUP:          {name: "dup", args: 1, do: dup},
	syscall.SYS_DUP2:         {name: "dup2", args: 2, do: dup},
	syscall.SYS_DUP3:         {name: "dup3", args: 3, do: dup},
	syscall.SYS_FCNTL:        {name: "fcntl", args: 3, do: fcntl, inside: true},
	syscall.SYS_IOCTL:        {name: "ioctl", args: 3, do: ioctl, inside: true},
	syscall.SYS_FLOCK:        {name: "flock", args: 2, do: flock},
	syscall.SYS_FSTAT:        {name: "fstat", args: 2, do: stat, direct: true, inside: true},
	syscall.SYS_FSTATFS:      {name: "fstatfs", args: 2, do: statfs},
	syscall.SYS_FCHOWN:       {name: "fchown", args: 3, do: changeOwner},
	syscall.SYS_FCHMOD:       {name: "fchmod", args: 2, do: changeOwner},
	syscall.SYS_GETDENTS64:   {name: "getdents64", args: 3, do: getdents},
	syscall.SYS_FGETXATTR:    {name: "fgetxattr", args: 4, do: attributes},
	syscall.SYS_FSETXATTR:    {name: "fsetxattr", args: 5, do: attributes},
	syscall.SYS_FLISTXATTR:   {name: "flistxattr", args: 3, do: attributes},
	syscall.SYS_FREMOVEXATTR: {name: "fremovexattr", args: 2, do: attributes},
	syscall.SYS_READ:         {name: "read", args: 3, do: read, inside: true},
	syscall.SYS_READV:        {name: "readv", args: 3, do: read},
	327:                      {name: "preadv2", args: 6, do: absent}, // the C library falls back on preadv and readv
	syscall.SYS_WRITE:        {name: "write", args: 3, do: write, inside: true},
	syscall.SYS_WRITEV:       {name: "writev", args: 3, do: write, inside: true},
	syscall.SYS_PWRITE64:     {name: "pwrite64", args: 4, do: writeDiskCall, inside: true},
	sysPwritev:               {name: "pwritev", args: 5, do: writeDiskCall},
	sysPwritev2:              {name: "pwritev2", args: 6, do: writeDiskCall},
	syscall.SYS_FTRUNCATE:    {name: "ftruncate", args: 2, do: writeDiskCall},
	syscall.SYS_FALLOCATE:    {name: "fallocate", args: 4, do: writeDiskCall},
	syscall.SYS_FSYNC:        {name: "fsync", args: 1, do: syncFile, inside: true},
	syscall.SYS_FDATASYNC:    {name: "fdatasync", args: 1, do: syncFile, inside: true},
	syscall.SYS_SYNC:         {name: "sync", args: 0, do: syncDisk},
	sysSyncfs:                {name: "syncfs", args: 1, do: syncDisk},
	syscall.SYS_SENDFILE:     {name: "sendfile", args: 4, do: sendfile},
	syscall.SYS_SPLICE:       {name: "splice", args: 6, do: copyCall},
	sysCopyRange:             {name: "copy_file_range", args: 6, do: copyCall},

	// Asynchronous I/O.
	syscall.SYS_IO_SETUP:     {name: "io_setup", args: 2, do: ioSetup},
	syscall.SYS_IO_DESTROY:   {name: "io_destroy", args: 1, do: ioDestroy},
	syscall.SYS_IO_SUBMIT:    {name: "io_submit", args: 3, do: ioSubmit},
	syscall.SYS_IO_GETEVENTS: {name: "io_getevents", args: 5, do: ioGetevents},
	syscall.SYS_IO_CANCEL:    {name: "io_cancel", args: 3, do: ioCancel},
	333:                      {name: "io_pgetevents", args: 6, do: absent},
	sysIOUring:               {name: "io_uring_setup", args: 2, do: ioUring},

	// Pipes, and waiting for several descriptors.
	syscall.SYS_PIPE:          {name: "pipe", args: 1, do: pipe},
	syscall.SYS_PIPE2:         {name: "pipe2", args: 2, do: pipe},
	syscall.SYS_EVENTFD:       {name: "eventfd", args: 1, do: eventfd},
	syscall.SYS_EVENTFD2:      {name: "eventfd2", args: 2, do: eventfd},
	sysTimerfdCreate:          {name: "timerfd_create", args: 2, do: timerfd},
	sysTimerfdSettime:         {name: "timerfd_settime", args: 4, do: timerfdSettime, inside: true},
	sysTimerfdGettime:         {name: "timerfd_gettime", args: 2, do: timerfdGettime},
	syscall.SYS_EPOLL_CREATE:  {name: "epoll_create", args: 1, do: epollCreate},
	syscall.SYS_EPOLL_CREATE1: {name: "epoll_create1", args: 1, do: epollCreate},
	syscall.SYS_EPOLL_CTL:     {name: "epoll_ctl", args: 4, do: epollCtl, inside: true},
	syscall.SYS_EPOLL_WAIT:    {name: "epoll_wait", args: 4, do: epollWait, inside: true},
	syscall.SYS_EPOLL_PWAIT:   {name: "epoll_pwait", args: 5, do: epollWait, inside: true},
	sysEpollPwait2:            {name: "epoll_pwait2", args: 6, do: absent},
	syscall.SYS_POLL:          {name: "poll", args: 3, do: poll, inside: true},
	sysPpoll:                  {name: "ppoll", args: 5, do: poll},
	syscall.SYS_SELECT:        {name: "select", args: 5, do: selectCall},
	sysPselect:                {name: "pselect6", args: 6, do: selectCall},

	// Sockets.
	syscall.SYS_SOCKET:      {name: "socket", args: 3, do: socketCall},
	syscall.SYS_SOCKETPAIR:  {name: "socketpair", args: 4, do: socketpair},
	syscall.SYS_BIND:        {name: "bind", args: 3, do: bind},
	syscall.SYS_LISTEN:      {name: "listen", args: 2, do: listen},
	syscall.SYS_CONNECT:     {name: "connect", args: 3, do: connect, inside: true},
	sysAccept:               {name: "accept", args: 3, do: accept, inside: true},
	syscall.SYS_ACCEPT4:     {name: "accept4", args: 4, do: accept, inside: true},
	syscall.SYS_GETSOCKNAME: {name: "getsockname", args: 3, do: getsockname, inside: true},
	syscall.SYS_GETPEERNAME: {name: "getpeername", args: 3, do: getpeername, inside: true},
	syscall.SYS_SETSOCKOPT:  {name: "setsockopt", args: 5, do: setsockopt, inside: true},
	syscall.SYS_GETSOCKOPT:  {name: "getsockopt", args: 5, do: getsockopt, inside: true},
	syscall.SYS_SHUTDOWN:    {name: "shutdown", args: 2, do: shutdown},
	syscall.SYS_SENDTO:      {name: "sendto", args: 6, do: sendto, inside: true},
	syscall.SYS_RECVFROM:    {name: "recvfrom", args: 6, do: recvfrom, inside: true},
	syscall.SYS_SENDMSG:     {name: "sendmsg", args: 3, do: sendmsg},
	syscall.SYS_RECVMSG:     {name: "recvmsg", args: 3, do: recvmsg},
	syscall.SYS_RECVMMSG:    {name: "recvmmsg", args: 5, do: manyMessages},
	sysSendmmsg:             {name: "sendmmsg", args: 4, do: manyMessages},

	// What touches nothing but the memory of the process, or reads real files.
	syscall.SYS_MUNMAP:          {name: "munmap", args: 2, free: true},
	syscall.SYS_MPROTECT:        {name: "mprotect", args: 3, free: true},
	syscall.SYS_MADVISE:         {name: "madvise", args: 3, free: true},
	syscall.SYS_BRK:             {name: "brk", args: 1, free: true},
	syscall.SYS_MREMAP:          {name: "mremap", args: 5, free: true},
	syscall.SYS_MINCORE:         {name: "mincore", args: 3, free: true},
	syscall.SYS_MLOCK:           {name: "mlock", args: 2, free: true},
	syscall.SYS_MUNLOCK:         {name: "munlock", args: 2, free: true},
	syscall.SYS_ARCH_PRCTL:      {name: "arch_prctl", args: 2, free: true},
	syscall.SYS_RT_SIGACTION:    {name: "rt_sigaction", args: 4, free: true},
	syscall.SYS_RT_SIGPROCMASK:  {name: "rt_sigprocmask", args: 4, free: true},
	syscall.SYS_RT_SIGPENDING:   {name: "rt_sigpending", args: 2, free: true},
	syscall.SYS_RT_SIGRETURN:    {name: "rt_sigreturn", args: 0, free: true},
	syscall.SYS_SIGALTSTACK:     {name: "sigaltstack", args: 2, free: true},
	syscall.SYS_SET_ROBUST_LIST: {name: "set_robust_list", args: 2, free: true},
	sysRseq:                     {name: "rseq", args: 4, do: absent},
	syscall.SYS_LSEEK:           {name: "lseek", args: 3, free: true},
	syscall.SYS_PREAD64:         {name: "pread64", args: 4, free: true},
	syscall.SYS_PREADV:          {name: "preadv", args: 5, free: true},
	syscall.SYS_READAHEAD:       {name: "readahead", args: 3, free: true},
	syscall.SYS_FADVISE64:       {name: "fadvise64", args: 4, free: true},
	syscall.SYS_SYNC_FILE_RANGE: {name: "sync_file_range", args: 4, free: true},
	syscall.SYS_FCHDIR:          {name: "fchdir", args: 1, free: true},
	syscall.SYS_UMASK:           {name: "umask", args: 1, free: true},
	sysMemfdCreate:              {name: "memfd_create", args: 2, free: true},
	sysPrlimit:                  {name: "prlimit64", args: 4, free: true},
	syscall.SYS_GETRLIMIT:       {name: "getrlimit", args: 2, free: true},
	syscall.SYS_SETRLIMIT:       {name: "setrlimit", args: 2, free: true},
	syscall.SYS_GETPRIORITY:     {name: "getpriority", args: 2, free: true},
	syscall.SYS_SETPRIORITY:     {name: "setpriority", args: 3, free: true},

	// What is the same on every machine.
	syscall.SYS_SCHED_GET_PRIORITY_MAX: {name: "sched_get_priority_max", args: 1, free: true},
	syscall.SYS_SCHED_GET_PRIORITY_MIN: {name: "sched_get_priority_min", args: 1, free: true},

	// What would change the real machine, if who runs this may: its clock, its name, its mounts.
	syscall.SYS_SETTIMEOFDAY:  {name: "settimeofday", args: 2, do: notPermitted},
	syscall.SYS_CLOCK_SETTIME: {name: "clock_settime", args: 2, do: notPermitted},
	syscall.SYS_ADJTIMEX:      {name: "adjtimex", args: 1, do: notPermitted},
	305:                       {name: "clock_adjtime", args: 2, do: notPermitted},
	syscall.SYS_SETHOSTNAME:   {name: "sethostname", args: 2, do: notPermitted},
	syscall.SYS_SETDOMAINNAME: {name: "setdomainname", args: 2, do: notPermitted},
	syscall.SYS_MOUNT:         {name: "mount", args: 5, do: notPermitted},
	syscall.SYS_UMOUNT2:       {name: "umount2", args: 2, do: notPermitted},
	syscall.SYS_PIVOT_ROOT:    {name: "pivot_root", args: 2, do: notPermitted},
	syscall.SYS_UNSHARE:       {name: "unshare", args: 1, do: notPermitted},
	308:                       {name: "setns", args: 2, do: notPermitted},
	syscall.SYS_SWAPON:        {name: "swapon", args: 2, do: notPermitted},
	syscall.SYS_SWAPOFF:       {name: "swapoff", args: 1, do: notPermitted},
	syscall.SYS_ACCT:          {name: "acct", args: 1, do: notPermitted},
	syscall.SYS_REBOOT:        {name: "reboot", args: 4, do: notPermitted},
	syscall.SYS_QUOTACTL:      {name: "quotactl", args: 4, do: notPermitted},
	syscall.SYS_SYSLOG:        {name: "syslog", args: 3, do: notPermitted},
	syscall.SYS_INIT_MODULE:   {name: "init_module", args: 3, do: notPermitted},
	syscall.SYS_DELETE_MODULE: {name: "delete_module", args: 2, do: notPermitted},
	313:                       {name: "finit_module", args: 3, do: notPermitted},
	syscall.SYS_KEXEC_LOAD:    {name: "kexec_load", args: 4, do: notPermitted},
	syscall.SYS_IOPL:          {name: "iopl", args: 1, do: notPermitted},
	syscall.SYS_IOPERM:        {name: "ioperm", args: 3, do: notPermitted},

	// What takes paths in ways that the machine does not translate. Old kernels do not have these calls either.
	303: {name: "name_to_handle_at", args: 5, do: absent},
	304: {name: "open_by_handle_at", args: 3, do: absent},
	322: {name: "execveat", args: 5, do: absent},
	437: {name: "openat2", args: 4, do: absent},
	300: {name: "fanotify_init", args: 2, do: absent},
	301: {name: "fanotify_mark", args: 5, do: absent},
	428: {name: "open_tree", args: 3, do: absent},
	429: {name: "move_mount", args: 5, do: absent},
	430: {name: "fsopen", args: 2, do: absent},
	433: {name: "fspick", args: 3, do: absent},
	442: {name: "mount_setattr", args: 5, do: absent},

	// What programs that know of the machine ask of it: see package guest.
	guest.Call: {name: "sim", args: 4, do: request},
}
