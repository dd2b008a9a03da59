# More values for CloudPirates' chart redis with tls.enabled=true, which has no variables for TLS. These are its default port and file names.
# With tls.client.existingSecret, the certificate and the key are in /etc/redis/tls-client.
extraEnvVars:
  - { name: PRESTOP_TLS, value: "yes" }
  - { name: PRESTOP_PORT, value: "6380" }
  - { name: PRESTOP_TLS_CA_FILE, value: /etc/redis/tls/ca.crt }
  - { name: PRESTOP_TLS_CERT_FILE, value: /etc/redis/tls/tls.crt }
  - { name: PRESTOP_TLS_KEY_FILE, value: /etc/redis/tls/tls.key }
