"""Archives get and renew the credentials of IRSA, Pod Identity and an instance role. All are mocks, in a network of the case's own."""
# case: gate=release seconds=10 cpu=8 needs=unshare,ip

import json
import os
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill, unreadable
from cluster_lib import until
from peer import check, done
from platform_lib import unshare
from s3_mock_lib import error

ROLES = "/latest/meta-data/iam/security-credentials/"
LIFETIME = 5
token_file, expiries, rejected = Path(tempfile.mkdtemp(), "token"), {}, []


def issue(token_field):
    token = "session-" + os.urandom(8).hex()
    expiries[token] = int(time.time()) + LIFETIME
    return {"AccessKeyId": "id", "SecretAccessKey": "hush", token_field: token, "Expiration": time.strftime("%FT%TZ", time.gmtime(expiries[token]))}


class Issuer(BaseHTTPRequestHandler):
    token = ""

    def reply(self, is_allowed, text):
        self.send_response(200 if is_allowed and self.token else 401)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_POST(self):
        form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in issue("SessionToken").items())
        self.reply(form["WebIdentityToken"] == [self.token] and form["RoleArn"] == ["arn:role"],
                   f"<R><AssumeRoleWithWebIdentityResult><Credentials>{fields}</Credentials></AssumeRoleWithWebIdentityResult></R>")

    def do_PUT(self):
        self.reply(self.path == "/latest/api/token" and "X-aws-ec2-metadata-token-ttl-seconds" in self.headers, self.token)

    def do_GET(self):
        header = {"/v1/credentials": "Authorization", ROLES: "X-aws-ec2-metadata-token", ROLES + "node": "X-aws-ec2-metadata-token"}[self.path]
        self.reply(self.headers[header] == self.token, "node\n" if self.path == ROLES else json.dumps(issue("Token")))

    def log_message(self, *_):
        pass


class RoleBucket(Bucket):
    def access(self):
        return {"endpoint": self.endpoint, "bucket": "bucket", "credentials": "aws"}


def authorize(request):
    del request.headers["If-None-Match"]  # as Google Cloud Storage does
    if expiries.get(request.headers["x-amz-security-token"], 0) > time.time() and "/eu-west-1/s3/" in request.headers["Authorization"]:
        return None
    rejected.append(request.path)
    return error(400, "ExpiredToken")


def rotate(token):
    Issuer.token = token
    token_file.write_text(token + "\n")


unshare("net")
issuer = ThreadingHTTPServer(("127.0.0.1", 0), Issuer)
threading.Thread(target=issuer.serve_forever, daemon=True).start()
url = f"http://127.0.0.1:{issuer.server_port}"
for name in [name for name in os.environ if name.startswith("AWS_")]:
    del os.environ[name]
os.environ.update(AWS_REGION="eu-west-1", AWS_ENDPOINT_URL_STS=url, AWS_EC2_METADATA_SERVICE_ENDPOINT=url)

# Each source takes precedence over those before it.
for source, variables in {
    "the instance metadata": {},
    "the container's agent": {"AWS_CONTAINER_CREDENTIALS_FULL_URI": url + "/v1/credentials", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(token_file)},
    "STS": {"AWS_ROLE_ARN": "arn:role", "AWS_WEB_IDENTITY_TOKEN_FILE": str(token_file)},
}.items():
    os.environ.update(variables)
    rotate("first-token")
    Issuer.token = ""
    bucket = RoleBucket()
    bucket.before = authorize
    one = Single(bucket.archive())
    one.js.stream("S", subjects=["s"], metadata=EVERYTHING)
    count = fill(one.js, "s", 100)
    check(f"a refusal by {source} is reported", until(lambda one=one, source=source: source + ": status 401" in one.health(), True), one.health())
    rotate("first-token")
    check("then the messages are archived", archived(one.js, "S"), archive_of(one.js, "S").get("error", ""))
    rotate("second-token")
    end = max(expiries.values())
    while time.time() < end:
        count += fill(one.js, "s", 20, first=count + 1)
        time.sleep(0.1)
    check("and also after the credentials have expired", archived(one.js, "S") and not rejected, rejected)
    check("they can be read after a reload", one.reload(bucket.archive(timeout="9s")) and not unreadable(one.js, "S", (1, count)))
    check("the log tells of the ignored condition", "ignores If-None-Match" in one.server.log())
    check("it has no secret", not any(secret in one.server.log() for secret in ("hush", "session-", "-token")))
    one.stop()
done()
