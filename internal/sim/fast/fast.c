// What answers calls inside the simulated programs, without a stop: at 0x70010000 in each
// of them. fastpath.go describes the memory that it shares with the machine, and patch.go
// how programs come here. One thread of all programs runs at a time, so nothing is locked,
// and one stack does for all. build.sh makes fast.bin of it.
typedef unsigned int u32;
typedef unsigned short u16;
typedef long s64;
typedef unsigned long u64;

#define NOW (*(volatile s64 *)0x70000000)

struct board { // as in fastpath.go
	s64 horizon, budget;
	u64 process, used, stirred;
	s64 call, kilobyte, soon, ret;
	u64 sp, back;
	u64 word_at, word, span_at, span[2];
	u64 out_at, out_size, light;
	s64 locks;
	u64 unlisted, id, thread;
};

struct process {
	u64 waits[256];
	u16 files[1024];
};

struct file {
	u32 can, room, len, pos;
	u64 count;
	u64 set;    // the slot of the only epoll set that it is in, and below that the descriptor by which
	u64 hearer; // address of the process that epoll sets may tell of what happens at its other end, or ANYONE
	s64 blank;  // from where on a real file has zeros only
	u64 unused[2];
	char data[8192 - 64];
};

struct entry {
	s64 at;
	u64 nr, a0, a1, a2;
	s64 ret;
};

#define BOARD ((struct board *)0x70040000)
#define LOG ((char *)0x70050000)
#define LOG_SIZE 65536
#define OUT ((char *)0x70042000)
#define FILES ((struct file *)0x70200000)

// What the thread did that epoll sets may have to tell of, or no more; and that it may find itself at the other end of
// a pipe.
enum { NEWS = 1, LESS = 2, NEARBY = 4 };

struct event { // that an epoll set has to tell; file is the slot of whose it is
	u32 what, file;
	u64 data;
};

enum {
	DATA = 1, AGAIN = 2, WRITE = 4, EVENT = 8, OVER = 16, QUIET = 32, REAL = 64, NOTED = 128, APPENDS = 256,
	TELLS = 512, ONCE = 1024, SET = 2048, FREE = 4096, FLAGS = 8192, TURNS = 16384, NONBLOCK = 32768, FINE = 65536, PIPE = 131072, AT_ONCE = 262144,
	TIMER = 524288,
};

enum { ANYONE = 1 };

// Programs come here from a trampoline, with the address of its system call in rcx. A
// system call may change rcx, r11 and rax, and nothing else. If the call is answered, they
// go on behind the system call; if the machine has to answer it, they stop here, where it
// finds the registers on the stack and leaves the result on the board, which is cheaper
// than asking the kernel for the former and telling it the latter.
asm(".text\n"
    "entry:\n"
    "mov %rsp, 0x70040048\n"
    "mov $0x70041000, %esp\n"
    "push %rcx; push %r9; push %r8; push %r10; push %rdx; push %rsi; push %rdi; push %rax\n"
    "mov %rsp, %rdi\n"
    "call answer\n"
    "test %eax, %eax\n"
    "pop %rax; pop %rdi; pop %rsi; pop %rdx; pop %r10; pop %r8; pop %r9; pop %rcx\n"
    "mov 0x70040048, %rsp\n"
    "jz 1f\n"
    "js 2f\n"
    "mov 0x70040040, %rax\n"
    "lea 2(%rcx), %rcx\n"
    "1: jmp *%rcx\n"
    "2: movq $1, 0x70040090\n"
    "jmp 4f\n"
    ".org 0xf9\n"
    "4: mov $39, %eax\n" // getpid: containers refuse unknown calls before the machine sees them
    "syscall\n" // ends at 0x100, which the machine knows
    "cmpq $0, 0x70040088\n"
    "je 3f\n"
    "mov %rsp, 0x70040048\n"
    "mov $0x70041000, %esp\n"
    "push %r9; push %r8; push %r10; push %rdx; push %rsi; push %rdi\n"
    "call receive\n"
    "pop %rdi; pop %rsi; pop %rdx; pop %r10; pop %r8; pop %r9\n"
    "mov 0x70040048, %rsp\n"
    "3: mov 0x70040040, %rax\n"
    "mov 0x70040050, %rcx\n"
    "jmp *%rcx\n"
    ".org 0x1ef\n"
    "real: mov %rdi, %rax; mov %rsi, %rdi; mov %rdx, %rsi; mov %rcx, %rdx; mov %r8, %r10\n"
    "syscall\n" // ends at 0x200, where the filter lets every call pass
    "ret\n");

// real makes a system call that the machine does not see.
s64 real(u64 nr, u64 a, u64 b, u64 c, u64 d);

static void copy(void *to, const void *from, u64 n)
{
	asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(n) : : "memory");
}

// receive puts where it belongs what the machine has for the program.
__attribute__((used)) static void receive(void)
{
	copy((void *)BOARD->out_at, OUT, BOARD->out_size);
}

#define UNSHARED 0xffff // the machine answers for it, and shares nothing

static u32 slot(struct board *b, u64 fd)
{
	struct process *p = (struct process *)b->process;
	return p && fd < 1024 ? p->files[fd] : UNSHARED;
}

static struct file *file(struct board *b, u64 fd)
{
	u32 n = slot(b, fd);
	return n && n != UNSHARED ? &FILES[n] : 0;
}

// done notes that a call was answered, with n bytes of data.
static int done(struct board *b, u64 *r, s64 ret, const void *data, u64 n)
{
	struct entry *e = (struct entry *)(LOG + b->used);
	NOW += b->call;
	e->at = NOW, e->nr = r[0], e->a0 = r[1], e->a1 = r[2], e->a2 = r[3], e->ret = ret;
	copy(e + 1, data, n);
	b->used += sizeof *e + (n + 7 & ~7UL);
	b->budget--;
	b->ret = ret;
	return 1; // ANSWERED
}

// charge lets time pass for bytes that a program has sent or read.
static void charge(struct board *b, u64 n)
{
	NOW += n * b->kilobyte / 1024;
}

// soon keeps the thread from going on for long when others have something to do.
static void soon(struct board *b)
{
	s64 at = NOW + b->soon;
	if (at < b->horizon)
		b->horizon = at;
}

// heard reports whether the process may learn from an epoll set of its own what it does to a file.
static int heard(struct board *b, struct file *f)
{
	return f->can & EVENT || f->hearer == ANYONE || f->hearer == b->process;
}

static int do_read(struct board *b, u64 *r)
{
	struct file *f = file(b, r[1]);
	u64 n = r[3];
	if (!f || f->can & AT_ONCE && b->stirred & NEARBY)
		return 0;
	if (f->can & EVENT) {
		if (f->count && n >= 8) {
			*(u64 *)r[2] = f->count;
			f->count = 0;
			charge(b, 8);
			return done(b, r, 8, 0, 0);
		}
		return !f->count && f->can & AGAIN ? done(b, r, -11, 0, 0) : 0;
	}
	if (!f->len && f->can & OVER)
		return done(b, r, 0, 0, 0);
	if (!f->len)
		return f->can & AGAIN ? done(b, r, -11, 0, 0) : 0;
	if (!(f->can & DATA) || !n)
		return 0;
	if (n > f->len)
		n = f->len;
	copy((void *)r[2], f->data + f->pos, n);
	f->pos += n;
	f->len -= n;
	charge(b, n);
	return done(b, r, n, 0, 0);
}

static int may_write(struct board *b, struct file *f, u64 n)
{
	return f->can & WRITE && n && n <= f->room && b->used + n + 64 <= LOG_SIZE;
}

// wrote lets time pass for what was written, and others go on soon.
static int wrote(struct board *b, struct file *f, u64 *r, u64 n, const void *data)
{
	if (heard(b, f))
		b->stirred |= NEWS;
	if (f->can & AT_ONCE)
		b->stirred |= NEARBY;
	charge(b, n);
	done(b, r, n, data, n);
	soon(b);
	return 1;
}

static int do_write(struct board *b, u64 *r)
{
	struct file *f = file(b, r[1]);
	u64 n = r[3];
	if (!f)
		return 0;
	if (f->can & EVENT) {
		if (n != 8)
			return 0;
		f->count += *(u64 *)r[2];
	} else {
		if (!may_write(b, f, n))
			return 0;
		f->room -= n;
	}
	return wrote(b, f, r, n, (void *)r[2]);
}

// do_gather is do_write for several pieces.
static int do_gather(struct board *b, u64 *r)
{
	struct file *f = file(b, r[1]);
	struct { const void *at; u64 size; } *piece = (void *)r[2];
	char *to = LOG + b->used + sizeof(struct entry);
	u64 n = 0, count = r[3];
	if (!f || f->can & EVENT || count > 1024)
		return 0;
	for (u64 i = 0; i < count; i++)
		if ((n += piece[i].size) > f->room)
			return 0;
	if (!may_write(b, f, n))
		return 0;
	f->room -= n;
	for (u64 i = 0; i < count; to += piece[i++].size)
		copy(to, piece[i].at, piece[i].size);
	return wrote(b, f, r, n, LOG + b->used + sizeof(struct entry));
}

// do_real writes to a real file: where it had nothing but zeros, if what it replaces has to be noted.
static int do_real(struct board *b, struct file *f, u64 *r)
{
	int noted = f->can & NOTED, moves = r[0] == 1;
	s64 n, at = 0;
	if (noted) {
		if (!moves && f->can & APPENDS)
			return 0;
		at = !moves ? r[4] : f->can & APPENDS ? f->count : real(8, r[1], 0, 1, 0); // lseek(fd, 0, SEEK_CUR)
		if (at < f->blank)
			return 0;
	}
	n = real(r[0], r[1], r[2], r[3], r[4]);
	if (noted && n > 0) {
		f->blank = at + n;
		if (f->blank > f->count)
			f->count = f->blank;
	}
	return done(b, r, n, &at, noted ? sizeof at : 0);
}

// do_flags asks for the flags of a descriptor or its file, or sets them. The real kernel has those
// of descriptors, and of real files.
static int do_flags(struct board *b, u64 *r)
{
	struct file *f = file(b, r[1]);
	u32 nonblock = 04000; // O_NONBLOCK
	if (r[2] < 1 || r[2] > 4)
		return 0;
	if (r[2] < 3 || !slot(b, r[1]) || f && f->can & FLAGS)
		return done(b, r, real(r[0], r[1], r[2], r[3], 0), 0, 0);
	if (!f || !(f->can & TURNS))
		return 0;
	if (r[2] == 3)
		return done(b, r, 2 | (f->can & NONBLOCK ? nonblock : 0), 0, 0); // O_RDWR
	f->can = r[3] & nonblock ? f->can | NONBLOCK | AGAIN : f->can & ~(NONBLOCK | AGAIN);
	return done(b, r, 0, 0, 0);
}

// do_control tells that a file is no terminal, or makes it non-blocking, or blocking again.
static int do_control(struct board *b, u64 *r)
{
	struct file *f = file(b, r[1]);
	if (r[2] == 0x5401) // TCGETS
		return done(b, r, slot(b, r[1]) || r[1] <= 2 ? -25 : real(r[0], r[1], r[2], r[3], 0), 0, 0);
	if (r[2] != 0x5421 || !f || !(f->can & TURNS)) // FIONBIO
		return 0;
	f->can = *(u32 *)r[3] ? f->can | NONBLOCK | AGAIN : f->can & ~(NONBLOCK | AGAIN);
	return done(b, r, 0, (void *)r[3], 4);
}

// do_ready answers a poll of one connection that is open both ways, if that need not wait.
static int do_ready(struct board *b, u64 *r)
{
	struct { u32 fd; u16 asked, is; } *p = (void *)r[1];
	struct file *f = r[2] == 1 ? file(b, p->fd) : 0;
	u16 is;
	if (!f || (f->can & (FINE | DATA | WRITE | TURNS | OVER | AT_ONCE)) != (FINE | DATA | WRITE | TURNS))
		return 0;
	is = p->asked & ((f->len ? 0x41 : 0) | (f->room ? 0x104 : 0));
	if (!is)
		return 0;
	p->is = is;
	return done(b, r, 1, 0, 0);
}

static int do_close(struct board *b, u64 *r)
{
	struct process *p = (struct process *)b->process;
	struct file *f = file(b, r[1]);
	u32 n = slot(b, r[1]);
	if (r[1] >= 1024)
		return 0;
	p->files[r[1]] = 0;
	if (n == UNSHARED || f && heard(b, f))
		b->stirred |= NEWS;
	else if (n)
		b->stirred |= LESS;
	if (f && f->can & AT_ONCE)
		b->stirred |= NEARBY;
	done(b, r, real(r[0], r[1], 0, 0, 0), 0, 0);
	soon(b);
	return 1;
}

// still returns what an epoll set has to tell of a file now that the program may have read all that was there.
static u32 still(struct event *e)
{
	enum { READABLE = 0x41, WRITABLE = 0x104 };
	struct file *f = &FILES[e->file];
	u32 what = e->what;
	if (!e->file)
		return what;
	if (f->can & EVENT ? !f->count : f->pos && !f->len && (!(f->can & OVER) || f->can & PIPE))
		what &= ~READABLE;
	if (f->can & WRITE && !f->room)
		what &= ~WRITABLE;
	return what;
}

static int do_poll(struct board *b, u64 *r, struct file *f)
{
	struct event *e = (struct event *)f->data;
	char *to = (char *)r[2];
	s64 n = 0;
	if (b->stirred & NEWS)
		return 0;
	if (f->can & QUIET)
		return (int)r[4] ? 0 : done(b, r, 0, 0, 0);
	if (b->stirred & LESS || !(f->can & TELLS) || f->len > (int)r[3])
		return 0;
	for (u32 i = 0; i < f->len; i++) {
		u32 what = still(&e[i]);
		if (!what)
			continue;
		*(u32 *)to = what;
		*(u64 *)(to + 4) = e[i].data;
		to += 12;
		n++;
	}
	if (!n)
		return (int)r[4] ? 0 : done(b, r, 0, 0, 0);
	f->can = f->can & ONCE ? SET | QUIET : SET;
	return done(b, r, n, 0, 0);
}

// do_watch adds a file to an epoll set: a real one, which is refused, or one that is in none. Or it takes
// one out of the only set that it is in, which is then as quiet as before, or changes what is asked of it there.
static int do_watch(struct board *b, u64 *r)
{
	struct file *set = file(b, r[1]), *f = file(b, r[3]);
	u64 place = (u64)slot(b, r[1]) << 32 | (u32)r[3];
	if (!set || !(set->can & SET))
		return 0;
	if (r[2] == 2 && f && f->set == place) {
		f->set = 0;
		f->can |= FREE;
		if (!(set->can & QUIET))
			set->can = SET;
		return done(b, r, 0, 0, 0);
	}
	if (r[2] == 3 && f && f->set == place) {
		set->can = SET;
		soon(b);
		return done(b, r, 0, (void *)r[4], 12);
	}
	if (r[2] != 1)
		return 0;
	if (!slot(b, r[3]) || f && f->can & REAL)
		return done(b, r, -1, 0, 0);
	if (!f || !(f->can & FREE))
		return 0;
	f->can &= ~FREE;
	f->set = place;
	set->can = SET;
	return done(b, r, 0, (void *)r[4], 12);
}

// do_fine tells that a connection has no error.
static int do_fine(struct board *b, u64 *r, struct file *f)
{
	if (!(f->can & FINE) || r[2] != 1 || r[3] != 4) // SOL_SOCKET, SO_ERROR
		return 0;
	*(u32 *)r[4] = 0;
	*(u32 *)r[5] = 4;
	return done(b, r, 0, 0, 0);
}

static int do_wake(struct board *b, u64 *r)
{
	struct process *p = (struct process *)b->process;
	s64 most = (int)r[3], woken = 0;
	for (int i = 0; i < 256 && woken < most; i++)
		if (p->waits[i] == r[1]) {
			p->waits[i] = 0;
			woken++;
		}
	done(b, r, woken, 0, 0);
	if (woken)
		soon(b);
	return 1;
}

// look notes what a call points to that the machine will ask for.
static void look(struct board *b, u64 word, u64 span)
{
	b->word_at = word, b->span_at = span;
	if (word)
		b->word = *(u32 *)word;
	if (span)
		copy(b->span, (void *)span, 16);
}

enum { SLOW, ANSWERED, LIGHT = -1 };

static int may_answer(struct board *b)
{
	if (!b->process || NOW + b->call >= b->horizon || b->used + 80 > LOG_SIZE)
		return 0;
	if (b->budget > 0)
		return 1;
	b->budget = -1;
	return 0;
}

// answer answers a call if it can; r is its number and its arguments. Otherwise the
// machine does: where it does not need the real kernel for it, at a light stop.
__attribute__((used)) static int answer(u64 *r)
{
	struct board *b = BOARD;
	struct file *f;
	int may = may_answer(b);
	look(b, 0, 0);
	switch (r[0]) {
	case 0:
		f = file(b, r[1]);
		if (!slot(b, r[1]) || f && f->can & FLAGS) // a real file
			return may ? done(b, r, real(0, r[1], r[2], r[3], 0), 0, 0) : SLOW;
		return may && do_read(b, r) ? ANSWERED : file(b, r[1]) ? LIGHT : SLOW;
	case 1:
		f = file(b, r[1]);
		if (f && f->can & REAL)
			return may && do_real(b, f, r) ? ANSWERED : SLOW;
		return may && do_write(b, r) ? ANSWERED : f ? LIGHT : SLOW;
	case 20: // writev
		f = file(b, r[1]);
		return f && may && do_gather(b, r) ? ANSWERED : SLOW;
	case 3: // close
		return may && do_close(b, r) ? ANSWERED : SLOW;
	case 18: // pwrite64
		f = file(b, r[1]);
		return f && f->can & REAL && may && do_real(b, f, r) ? ANSWERED : SLOW;
	case 44: // sendto, as write is: MSG_NOSIGNAL, MSG_MORE and MSG_DONTWAIT make no difference where there is room
		f = file(b, r[1]);
		return f && may && !(r[4] & ~0xc040) && !r[5] && do_write(b, r) ? ANSWERED : LIGHT;
	case 45: // recvfrom, as read is
		f = file(b, r[1]);
		return f && may && !(r[4] & ~0x40) && !r[5] && do_read(b, r) ? ANSWERED : LIGHT;
	case 55: // getsockopt
		f = file(b, r[1]);
		return f && may && do_fine(b, r, f) ? ANSWERED : LIGHT;
	case 51: // getsockname
	case 52: // getpeername
	case 74: // fsync
	case 75: // fdatasync
	case 5: // fstat
	case 262: // newfstatat
	case 263: // unlinkat
	case 264: // renameat
	case 42: // connect
	case 49: // bind
	case 50: // listen
	case 99: // sysinfo
	case 204: // sched_getaffinity
	case 216: // what package guest asks
	case 318: // getrandom
		return LIGHT;
	case 72: // fcntl: F_GETFL and F_SETFL of what the real kernel knows nothing of
		if (may && do_flags(b, r))
			return ANSWERED;
		f = file(b, r[1]);
		return f && !(f->can & REAL) && (r[2] == 3 || r[2] == 4) ? LIGHT : SLOW;
	case 233: // epoll_ctl
		return may && do_watch(b, r) ? ANSWERED : LIGHT;
	case 24: // sched_yield: its turn ends soon if another can run
		return may ? done(b, r, 0, 0, 0) : LIGHT;
	case 286: // timerfd_settime, which Erlang calls around each wait
		f = file(b, r[1]);
		if (!f || !may || !(f->can & TIMER) || r[4])
			return LIGHT;
		f->count = 0;
		soon(b);
		return done(b, r, 0, (void *)r[3], 32);
	case 39: // getpid
		return may ? done(b, r, b->id, 0, 0) : LIGHT;
	case 186: // gettid, which Java's compiler calls a dozen times for each method
		return may ? done(b, r, b->thread, 0, 0) : LIGHT;
	case 7: // poll
		return may && do_ready(b, r) ? ANSWERED : LIGHT;
	case 16: // ioctl
		return may && do_control(b, r) ? ANSWERED : SLOW;
	case 230: // clock_nanosleep
		look(b, 0, r[3]);
		return LIGHT;
	case 43: // accept
	case 288: // accept4
		f = file(b, r[1]);
		return f && may && f->can & AGAIN ? done(b, r, -11, 0, 0) : SLOW;
	case 54: // setsockopt
		f = file(b, r[1]);
		if (f && may && !(f->can & REAL) && r[5] == 4)
			return done(b, r, 0, (void *)r[4], 4);
		return LIGHT;
	case 35: // nanosleep
		look(b, 0, r[1]);
		return LIGHT;
	case 202:
		if (may && !b->unlisted && r[2] == 129) // FUTEX_WAKE, of this process
			return do_wake(b, r);
		if ((r[2] & 127) % 9 == 0) // FUTEX_WAIT, and the same with a bit set
			look(b, r[1], r[4]);
		return LIGHT;
	case 232: // epoll_wait
	case 281: // epoll_pwait
		f = file(b, r[1]);
		return f && may && do_poll(b, r, f) ? ANSWERED : f ? LIGHT : SLOW;
	}
	return SLOW;
}
