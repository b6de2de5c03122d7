"""-t, a start and a reload name the characters that a web page or a chat has put into a configuration. A value keeps them, and a rule is refused."""
# case: gate=release seconds=10 cpu=8

import subprocess
import sys

from peer import Client, Server, check, done

PASTED = 'listen: "127.0.0.1:@PORT@"\nserver_name:\u00a0branch\ninclude users.conf\n'
USERS = "\nauthorization { users: [ { user: app, password: secret, permissions: { publish: { deny: [%s] } } } ] }\n"


def verdict(path: str) -> tuple[int, str]:
    run = subprocess.run([sys.argv[1], "-t", "-c", path], capture_output=True, text=True, timeout=60, check=False)
    return run.returncode, run.stdout + run.stderr


with Server(PASTED, files={"users.conf": USERS % '"admin.>"'}) as server:
    check("the start names a no-break space", "server.conf:2:13: U+00A0" in server.log())
    check("and nothing else", server.log().count("U+") == 1)
    check("the name keeps it", Client(server.port, connect=False).info["server_name"] == "\u00a0branch")

    server.write("users.conf", USERS % "\u201cadmin.>\u201d")
    check("a reload refuses a rule with a typographic quote", not server.reload() and "users.conf:2:90: U+201C" in server.log())
    status, words = verdict(server.conf)
    check("so does -t", status != 0 and "users.conf:2:90: U+201C" in words, words)
    server.write("users.conf", USERS % '"admin.>"')
    status, words = verdict(server.conf)
    check("-t names a character in a value, and passes", status == 0 and "server.conf:2:13: U+00A0" in words, words)

    server.write("server.conf", PASTED.replace("\u00a0", "\u200b"))
    check("a refused reload names the cause", not server.reload() and "U+200B" in server.log())

    status, words = verdict(server.write("other.conf", "accounts { SYS {} }\nsystem_account: \u2018SYS\u2019\n"))
    check("so does a failed -t", status != 0 and "U+2018" in words, words)
    status, words = verdict(server.write("other.conf", "server_name: Branch One\n"))
    check("the error for a value with a space suggests quotes", status != 0 and "quotes" in words, words)
done()
