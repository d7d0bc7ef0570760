"""Chooses the fix for an error of the target. restic has one exit code for all of them."""

import re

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
