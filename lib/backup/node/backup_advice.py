"""Chooses the fix for an error of the target. restic has one exit code for all of them."""

import re

from backup_settings import Settings

WRONG_KEY_ERROR = "the key does not open"
# A pattern of the error, and its fix. The first match counts.
CERTIFICATE_FIXES = (
    (r"x509: certificate has expired", "Renew the service's certificate, or correct this host's clock"),
    (
        r"x509: (certificate is (not )?valid for|cannot validate certificate for|certificate relies on)",
        "Set endpoint to a name among the certificate's subject alternative names, and authority to its CA",
    ),
    (r"x509: ", "Set authority (backup.to.authority in YAML) to the CA of the service's certificate"),
)


def certificate_fix(error: str) -> str:
    """Is empty for any other error."""
    return next((fix for pattern, fix in CERTIFICATE_FIXES if re.search(pattern, error)), "")


def general_fix(error: str, own: Settings) -> str:
    """Returns a sentence to append to an error that names no fix itself."""
    if certificate_fix(error) or error.startswith(WRONG_KEY_ERROR):
        return ""
    if own.folder:
        return (
            f". Mount {own.folder} on this machine, with free space, and let root write to it. "
            "A changed mount needs a restart of the host: npx cdktf-brokers restart HOST"
        )
    if own.by_role:
        return ". Check that the bucket exists, that this machine reaches it, and its RAM role's policy"
    return (
        ". Check endpoint, bucket and region, that this host reaches the service, "
        "and that the access key may list, read, write and delete"
    )
