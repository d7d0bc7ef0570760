#!/usr/bin/env python3
# fetch-image BUCKET[@REGION] IMAGE | KEY --output FILE
# Downloads the archive of an image from OSS with the instance's RAM role, checks it, and loads it.
# With --output, saves any object instead. A bucket in another region is reached through the internet.
# The caller retries after a failure. Needs only Python 3.6.
import argparse
import hashlib
import hmac
import http.client
import json
import re
import subprocess
import sys
import tempfile
import time
from typing import IO
from urllib.parse import urlsplit

ALGORITHM, UNSIGNED = "OSS4-HMAC-SHA256", "UNSIGNED-PAYLOAD"
ADVICE = {
    "AccessDenied": "allow the machine's RAM role oss:GetObject on it",
    "NoSuchKey": "have Terraform replace the resource image-archives_upload",
}


def metadata(path: str, header: str, value: str, method: str = "GET") -> str:
    connection = http.client.HTTPConnection(options.metadata, timeout=5)
    connection.request(method, "/latest/" + path, headers={"X-aliyun-ecs-metadata-token" + header: value})
    response = connection.getresponse()
    if response.status != 200:
        hint = ", attach a RAM role" if "ram/" in path else ""
        raise OSError(f"metadata service: HTTP {response.status} for {path}{hint}")
    return response.read().decode().strip()


# Signs a GET by signature version 4.
def signed(resource: str, region: str, keys: "dict[str, str]") -> "dict[str, str]":
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {
        "x-oss-content-sha256": UNSIGNED,
        "x-oss-date": now,
        "x-oss-security-token": keys["SecurityToken"],
    }
    lines = ["GET", resource, "", *map(":".join, sorted(headers.items())), "", "", UNSIGNED]
    digest = hashlib.sha256("\n".join(lines).encode()).hexdigest()
    scope = f"{now[:8]}/{region}/oss/aliyun_v4_request"
    key = ("aliyun_v4" + keys["AccessKeySecret"]).encode()
    for part in [*scope.split("/"), f"{ALGORITHM}\n{now}\n{scope}\n{digest}"]:
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    headers["Authorization"] = f"{ALGORITHM} Credential={keys['AccessKeyId']}/{scope},Signature={key.hex()}"
    return headers


def download(path: str, file: IO[bytes]) -> None:
    token = metadata("api/token", "-ttl-seconds", "300", "PUT")
    region = metadata("meta-data/region-id", "", token)
    roles = "meta-data/ram/security-credentials/"
    keys = json.loads(metadata(roles + metadata(roles, "", token), "", token))
    bucket, _, other = options.bucket.partition("@")
    url = urlsplit(options.url or f"https://{bucket}.oss-{other or region + '-internal'}.aliyuncs.com")
    connect = http.client.HTTPSConnection if url.scheme == "https" else http.client.HTTPConnection
    connection = connect(url.netloc, timeout=60)
    connection.request("GET", path, headers=signed(f"/{bucket}{path}", other or region, keys))
    response = connection.getresponse()
    if response.status != 200:
        # The rest of an error response may quote the token.
        codes = re.findall(r"<Code>([\w.]+)<", response.read().decode(errors="replace"))
        code = codes[0] if codes else f"HTTP {response.status}"
        raise OSError(f"{code}: {ADVICE.get(code, 'OSS refuses')}")
    digest = hashlib.sha256()
    for chunk in iter(lambda: response.read(1 << 20), b""):
        digest.update(chunk)
        file.write(chunk)
    if digest.hexdigest() != response.getheader("x-oss-meta-sha256"):
        raise OSError("the archive differs from its checksum")


parser = argparse.ArgumentParser()
parser.add_argument("bucket")
parser.add_argument("image")
parser.add_argument("--metadata", default="100.100.100.200")
parser.add_argument("--url")
parser.add_argument("--output")
options = parser.parse_args()
name = "/" + (options.image if options.output else options.image.replace(":", "/") + ".tar.gz")
try:
    if options.output:
        with open(options.output, "wb") as output:
            download(name, output)
        sys.exit()
    # /tmp may be in memory.
    with tempfile.TemporaryFile(dir="/var/tmp") as archive:
        download(name, archive)
        archive.seek(0)
        sys.exit(subprocess.call(["docker", "load", "--quiet"], stdin=archive, stdout=subprocess.DEVNULL))
except (OSError, ValueError, http.client.HTTPException) as error:
    sys.exit(f"fetch-image: oss://{options.bucket}{name}: {error}")
