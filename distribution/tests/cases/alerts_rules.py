"""promtool accepts the rules of the distribution, and they pass alerts_rules.yml with their real waits. Starts no server."""
# case: gate=release seconds=10 cpu=8 needs=promtool

import shutil
import subprocess
import tempfile
from pathlib import Path

from alerts_lib import SHIPPED, tool
from peer import check, done

folder = tempfile.mkdtemp()
shutil.copy(SHIPPED / "alerts.yml", folder)
shutil.copy(Path(__file__).with_suffix(".yml"), folder)
for arguments in ("check rules --lint-fatal alerts.yml", "test rules alerts_rules.yml"):
    check("promtool " + arguments, subprocess.run([tool("promtool"), *arguments.split()], cwd=folder).returncode == 0)
done()
