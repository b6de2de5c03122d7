"""Without a UTF-8 locale, folders and passwords with accents work as they do with one."""
# case: gate=release seconds=41 cpu=12

import os
import tempfile

import peer
from edge_lib import login

LISTEN = 'listen: "127.0.0.1:@PORT@"\n'
for locale in ("C.UTF-8", ""):
    env = {"LC_ALL": "", "LC_CTYPE": "", "LANG": locale, "SECRET": "grüße"}
    folder = tempfile.mkdtemp() + "/Büro José"
    os.mkdir(folder)
    for what, config, more in (("the configuration in such a folder", "", {"folder": folder}),
                               ("store_dir", f'jetstream {{ store_dir: "{folder}" }}', {}),
                               ("a password from the environment", "authorization { user: a, password: $SECRET }", {}),
                               ("a password from the command line", "", {"args": ["--user", "a", "--pass", "grüße"]})):
        with peer.Server(LISTEN + config, env=env, ready=False, **more) as server:
            seen = login(server.port, {"user": "a", "pass": "grüße"}) if server.wait_for("Server is ready") else ascii(server.log()[-200:])
            peer.check(f"LANG={locale}: {what}", seen == "ok", seen)
peer.done()
