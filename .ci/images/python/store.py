"""Registers over HTTP: PostgreSQL keeps them, and Redis counts the requests."""
import socket
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2


def ask(sql: str, *values: str) -> str:
    with suppress(OSError), socket.create_connection(("cache", 6379), timeout=0.2) as cache:
        cache.sendall(b"INCR requests\r\n")
        cache.recv(100)
    with closing(psycopg2.connect(host="db", user="postgres", connect_timeout=2)) as db, db, db.cursor() as rows:
        rows.execute(sql, values)
        row = rows.fetchone()
    return str(row[0]) if row else "null"


class Registers(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(ask("select value from registers where key = %s", self.path))

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.answer(ask("insert into registers values (%s, %s) on conflict (key) do update set value = excluded.value returning value", self.path, value))

    def answer(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer(("", 8080), Registers).serve_forever()
