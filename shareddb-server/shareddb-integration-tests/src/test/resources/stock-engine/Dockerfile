# Imitates a stock mysql or mariadb image on a machine that cannot pull one.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends mariadb-server-core mariadb-client-core
RUN useradd --system --uid 999 mysql \
    && install -d -o mysql -g mysql /var/lib/mysql /run/mysqld \
    && rm -f /etc/mysql/my.cnf
# The context holds the entry point, and a MySQL installation in opt/mysql if the image imitates MySQL.
COPY root/ /
USER mysql
ENTRYPOINT ["sh", "/entrypoint"]
