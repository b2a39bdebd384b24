apiVersion: v2
name: shareddb
description: A MariaDB, PostgreSQL or MongoDB database that Raft replicates across several pods
type: application
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.25.0-0"
keywords: [database, mysql, mariadb, postgresql, mongodb, raft]
