"""Imports the libraries of a script once, and forks each of its programs. See forker.go.

    python3 -c THIS SCRIPT ARGUMENTS

The standard input is a socket. It gets a zero byte when the libraries are loaded. Each message from
schism has the three standard files of a program, and a pipe. The pipe gets a line with the process
ID, and later one with the wait status.
"""
import ast, gc, importlib.util, os, signal, site, socket, sys, types


def is_library(module: str) -> bool:
    """The user's own modules may choose an identity when they load, so each program loads them."""
    spec = importlib.util.find_spec(module.split(".")[0])
    if spec is None:
        return False
    places = spec.submodule_search_locations or [spec.origin or ""]
    folders = [os.path.dirname(os.__file__), site.getusersitepackages(), *site.getsitepackages()]
    return all(p in ("built-in", "frozen") or p.startswith(tuple(f + "/" for f in folders)) for p in places)


def preload(script: ast.Module) -> None:
    """Run the imports at the top. Any other statement could change what the next ones do."""
    for statement in script.body[1 if ast.get_docstring(script) else 0:]:
        if isinstance(statement, ast.Import):
            modules = [alias.name for alias in statement.names]
        elif isinstance(statement, ast.ImportFrom) and statement.module and not statement.level:
            modules = [statement.module]
        else:
            return
        if not all(map(is_library, modules)):
            return
        exec(compile(ast.Module([statement], []), sys.argv[0], "exec"), {})


def unshareable() -> tuple[list[str], list[str]]:
    """Return the threads, which a fork loses, and the open files, which all programs would share."""
    return os.listdir("/proc/self/task"), os.listdir("/proc/self/fd")


def fork_programs() -> None:
    """Return in each program."""
    reports: dict[int, int] = {}

    def reap(*_: object) -> None:
        while reports and (ended := os.waitpid(-1, os.WNOHANG))[0]:
            if pipe := reports.pop(ended[0], None):  # else a library has started it
                os.write(pipe, b"%d\n" % ended[1])
                os.close(pipe)

    usual = signal.signal(signal.SIGCHLD, reap)
    with socket.socket(fileno=os.dup(0)) as schism:
        schism.send(b"\0")
        while files := socket.recv_fds(schism, 1, 4)[1]:
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
            pid = os.fork()
            reports[pid] = files.pop()
            if pid == 0:
                os.setpgid(0, 0)
                os.write(reports[pid], b"%d\n" % os.getpid())
                signal.signal(signal.SIGCHLD, usual)
                for number, file in enumerate(files):
                    os.dup2(file, number)
                files += reports.values()
            for file in files:
                os.close(file)
            signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGCHLD])
            if pid == 0:
                return
    os._exit(0)


def main() -> None:
    del sys.argv[0]
    path = os.path.abspath(sys.argv[0])
    if sys.path[0] == "":
        sys.path[0] = os.path.dirname(os.path.realpath(path))
    with open(path, "rb") as file:
        script = ast.parse(file.read(), path)
    code, before = compile(script, path, "exec"), unshareable()
    "".encode("idna")  # each connection needs that codec
    preload(script)
    if unshareable() != before:
        os._exit(1)
    sys.stdout.flush()
    gc.freeze()  # else each collection would copy the shared pages
    fork_programs()
    module = sys.modules["__main__"] = types.ModuleType("__main__")
    module.__file__ = path
    exec(code, vars(module))


main()
