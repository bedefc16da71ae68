# All settings: docs/vendor-service.md
# Without `tls`, the service listens on this machine only, behind a proxy with TLS.
listen: 127.0.0.1:8443
# Change these three. E-mails and pages show them to customers.
url: https://licenses.vendor.example
vendor: Example ERP
phone: (11) 4003-0000
# Without `mail`, no e-mail is sent, and the vendor's staff must pass on the invitation links by hand.
# mail: { server: 'smtps://mail.vendor.example', from: licenses@vendor.example, user: licenses, passwordFile: mail-password }

# The portal's systemd units expect these paths.
store: /var/lib/tranca-portal/store
signing: /run/tranca-sign/sign.sock
backup: { folder: /var/backups/tranca-portal, keep: 72 }
