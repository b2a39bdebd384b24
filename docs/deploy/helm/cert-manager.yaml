# A private certificate authority and a certificate for the release "shareddb". Replace NAMESPACE before you apply it.
# If you already have a private issuer, keep only the last object and change its issuerRef.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: shareddb-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shareddb-ca
spec:
  issuerRef: {name: shareddb-self-signed}
  secretName: shareddb-ca
  isCA: true
  commonName: shareddb CA
  duration: 87600h
  # A new key would invalidate the clients' copies of ca.crt.
  privateKey: {rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: shareddb-ca
spec:
  ca: {secretName: shareddb-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shareddb
spec:
  issuerRef: {name: shareddb-ca}
  secretName: shareddb-certificate
  commonName: shareddb
  privateKey: {encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, key encipherment, server auth]
  ipAddresses: [127.0.0.1]
  dnsNames:
    - "*.shareddb-nodes.NAMESPACE.svc.cluster.local"
    - localhost
    - shareddb
    - shareddb.NAMESPACE
    - shareddb.NAMESPACE.svc
    - shareddb.NAMESPACE.svc.cluster.local
    - shareddb-replica
    - shareddb-replica.NAMESPACE
    - shareddb-replica.NAMESPACE.svc
    - shareddb-replica.NAMESPACE.svc.cluster.local
