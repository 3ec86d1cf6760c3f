"""Serves the peers that test Lisping's tables, on the loopback interface. It prints its port, and ends with its stdin.

usage: server.py DIRECTORY TOKEN

/v1/...  is an Iceberg REST catalog, in front of PyIceberg's SQL catalog.
/run     executes the Python in its body with deltalake and PyIceberg, and returns the variable `result` as JSON.
"""

import json
import os
import sys
import threading
import traceback
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.parse import unquote

import deltalake
import pyarrow
from pyiceberg import transforms
from pyiceberg.catalog.sql import SqlCatalog
from pyiceberg.exceptions import CommitFailedException, NoSuchTableError, TableAlreadyExistsError
from pyiceberg.partitioning import PartitionSpec
from pyiceberg.schema import Schema
from pyiceberg.table import CommitTableRequest

directory, token = Path(sys.argv[1]), sys.argv[2]
os.chdir(directory)
catalog = SqlCatalog("peer", uri=f"sqlite:///{directory}/catalog.db", warehouse=(directory / "warehouse").as_uri())
catalog.create_namespace("shop")


def run(code):
    names = {"catalog": catalog, "deltalake": deltalake, "pa": pyarrow, "transforms": transforms}
    exec(code, names)
    return names.get("result")


def serve_table(namespace, name, body):
    """Creates the table if the path has no name, commits to it if there is a body, and returns its metadata."""
    identifier = (namespace, name or body["name"])
    if name is None:
        spec = PartitionSpec.model_validate(body["partition-spec"])
        catalog.create_table(identifier, Schema(**body["schema"]), partition_spec=spec, properties=body["properties"])
    elif body is not None:
        request = CommitTableRequest.model_validate(body)
        catalog.commit_table(catalog.load_table(identifier), request.requirements, request.updates)
    return {"metadata": json.loads(catalog.load_table(identifier).metadata.model_dump_json())}


class Handler(BaseHTTPRequestHandler):
    def answer(self, text):
        if self.headers["authorization"] != f"Bearer {token}":
            return 401, "Unknown token"
        try:
            match [unquote(part) for part in self.path.strip("/").split("/")]:
                case ["run"]:
                    return 200, run(text)
                case ["v1", "config"]:
                    return 200, {"defaults": {}, "overrides": {}}
                case ["v1", "namespaces", namespace, "tables", *name]:
                    return 200, serve_table(namespace, name[0] if name else None, json.loads(text or "null"))
            return 400, "Unknown path"
        except NoSuchTableError:
            return 404, "No such table"
        except (CommitFailedException, TableAlreadyExistsError):
            return 409, "Conflict"
        except Exception:
            return 400, traceback.format_exc()

    def do_POST(self):
        status, reply = self.answer(self.rfile.read(int(self.headers["content-length"] or 0)).decode())
        body = json.dumps(reply, default=str).encode()
        self.send_response(status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST

    def log_message(self, *arguments):
        pass


server = HTTPServer(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()
os._exit(0)  # the libraries' threads can keep an ordinary exit waiting
