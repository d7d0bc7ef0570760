#!/usr/bin/env python3
# rocketmq-mqadmin ARGUMENT...
# Runs RocketMQ's tool with all permissions.
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER


def mqadmin() -> None:
    password = remoting.text_of(remoting.OWN_PASSWORD)
    login = {"accessKey": remoting.inner_user(password), "secretKey": password}
    with tempfile.TemporaryDirectory(dir="/run/rocketmq") as home:
        Path(home, "conf").mkdir()
        Path(home, "conf/tools.yml").write_text(json.dumps(login))
        java = ["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", "/opt/rocketmq/lib/*"]
        java += ["--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"]
        variables = {"ROCKETMQ_HOME": home, "NAMESRV_ADDR": ";".join(CLUSTER["nameServers"].values())}
        tool = "org.apache.rocketmq.tools.command.MQAdminStartup"
        code = subprocess.call(
            [*java, f"-Duser.home={home}", tool, *sys.argv[1:]], env=os.environ | variables
        )
    sys.exit(code)


remoting.main(mqadmin)
