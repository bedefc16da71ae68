#!/usr/bin/env bash
# Installs the Debian packages that parts of the project need and that are missing.
#
#   scripts/system-packages.sh [GROUP...]          installs those of these groups (as root); default: base
#   scripts/system-packages.sh --check [GROUP...]  only says what is missing; exit code 1 if something is
#
# Running Tranca needs none of them, except for the virtual address: iproute2, iputils-arping, and for IPv6 libndp-tools.
# `npm test` needs none.
#
#   python, curl, java, postgres, ...   what a test file can need: npm test -- --help
#   cluster, clients, vendor, system    all that the files of these lanes need
#   drills                              network namespaces, clocks that jump, and a compiler for disks that fail
#   base                                these five, and databases
#   erp-table, tryton, odoo, production the drills erp-table, erp, odoo and production
#   hardware, browser, install, package npm run test:hardware, ...
#   container, cloud                    the container image of a release; the drill cloud
#   ansible                             the syntax check of the playbook
#   windows                             npm run test:windows, and the package for Windows
#   keepalived, etcd, zookeeper, redis
#                                       servers to measure against, and what their load programs are built with
#
# On a system with systemd, Debian starts a server when it installs it: PostgreSQL (vendor), nginx, Exim, etcd, Redis.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

check=false
if [ "${1:-}" = --check ]; then
  check=true
  shift
fi
[ "$#" -gt 0 ] || set -- base

# Prints a group, or the groups that it stands for.
expand() {
  local group
  for group in "$@"; do
    case $group in
      base) expand cluster clients vendor system drills ;;
      cluster) expand python curl openssl nginx rsyslog slapd ;;
      clients | erp-table) expand python curl openssl nginx java dotnet databases ;;
      system) expand network curl tpm systemd xmllint ;;
      drills) echo network curl drills ;;
      package) echo production package ;;
      cloud) echo production container cloud ;;
      *) echo "$group" ;;
    esac
  done
}
# command:package or /file:package
needed=()
postgres="$(ls /usr/lib/postgresql/*/bin/initdb 2>/dev/null | tail -1 | grep . || echo /none)":postgresql
odbc=("$(ls /usr/lib/*/odbc/psqlodbcw.so 2>/dev/null || echo /none)":odbc-postgresql
  "$(ls /usr/lib/*/libodbc.so.2 2>/dev/null || echo /none)":libodbc2)
for group in $(expand "$@"); do
  case $group in
    python) needed+=(python3:python3) ;;
    curl) needed+=(curl:curl jq:jq) ;;
    openssl) needed+=(openssl:openssl) ;;
    nginx) needed+=(nginx:nginx-light) ;;
    rsyslog) needed+=(rsyslogd:rsyslog /usr/share/doc/rsyslog-gnutls:rsyslog-gnutls) ;;
    slapd) needed+=(slapd:slapd ldapmodify:ldap-utils) ;;
    java)
      needed+=(javac:default-jdk-headless /usr/share/java/gson.jar:libgoogle-gson-java /usr/share/java/junit4.jar:junit4
        /usr/share/java/postgresql.jar:libpostgresql-jdbc-java)
      ;;
    dotnet)
      needed+=(mcs:mono-mcs mono:mono-runtime
        /usr/lib/cli/Newtonsoft.Json-5.0/Newtonsoft.Json.dll:libnewtonsoft-json5.0-cil
        /usr/lib/mono/4.5/System.Net.Http.dll:libmono-system-net-http4.0-cil
        /usr/lib/mono/4.5/System.Data.dll:libmono-system-data4.0-cil "${odbc[@]}")
      ;;
    databases)
      python=/usr/lib/python3/dist-packages
      needed+=("$postgres" mariadbd:mariadb-server-core mariadb-install-db:mariadb-server
        "$python/psycopg2:python3-psycopg2" "$python/pymysql:python3-pymysql" "$python/django:python3-django"
        "$python/psycopg:python3-psycopg" "$python/psycopg_pool:python3-psycopg-pool" /usr/share/doc/python3-pyodbc:python3-pyodbc
        "$python/sqlalchemy:python3-sqlalchemy" "$python/gevent:python3-gevent" "$python/freezegun:python3-freezegun"
        /usr/share/java/mariadb-java-client.jar:libmariadb-java /usr/share/java/h2.jar:libh2-java
        /usr/share/java/spring3-jdbc.jar:libspring-jdbc-java /usr/share/java/spring3-transaction.jar:libspring-transaction-java
        /usr/share/java/HikariCP.jar:libhikaricp-java
        "$(ls /usr/lib/*/odbc/libmaodbc.so 2>/dev/null || echo /none)":odbc-mariadb)
      ;;
    network) needed+=(python3:python3 ip:iproute2 arping:iputils-arping ndptool:libndp-tools nft:nftables) ;;
    tpm)
      needed+=(swtpm:swtpm tpm2:tpm2-tools "$(ls /usr/lib/*/libusb-1.0.so.0 2>/dev/null || echo /none)":libusb-1.0-0)
      ;;
    systemd) needed+=(systemd-analyze:systemd) ;;
    xmllint) needed+=(xmllint:libxml2-utils) ;;
    drills)
      needed+=(cc:gcc /usr/include/stdio.h:libc6-dev
        "$(ls /usr/lib/*/faketime/libfaketimeMT.so.1 2>/dev/null || echo /none)":libfaketime)
      ;;
    install)
      needed+=(/usr/share/doc/python3-venv:python3-venv /usr/lib/python3/dist-packages/pip:python3-pip
        /usr/lib/python3/dist-packages/setuptools:python3-setuptools /usr/lib/python3/dist-packages/wheel:python3-wheel
        javac:default-jdk-headless mvn:maven
        /usr/share/maven-repo/org/apache/maven/plugins/maven-install-plugin:libmaven-install-plugin-java
        /usr/share/java/postgresql.jar:libpostgresql-jdbc-java "$postgres" "${odbc[@]}" strip:binutils
        /usr/bin/trytond:tryton-server)
      ;;
    tryton)
      python=/usr/lib/python3/dist-packages
      needed+=("$postgres" /usr/bin/trytond:tryton-server "$python/trytond/modules/account_invoice:tryton-modules-account-invoice"
        "$python/proteus:tryton-proteus" "$python/psycopg2:python3-psycopg2" "$python/pip:python3-pip"
        "$python/setuptools:python3-setuptools" "$python/wheel:python3-wheel" setpriv:util-linux mmdebstrap:mmdebstrap)
      ;;
    odoo)
      # Only its libraries: Debian 12 and 13 have no Odoo, so the drill unpacks it.
      needed+=("$postgres" setpriv:util-linux)
      for library in asn1crypto babel bs4 cbor2 chardet cryptography dateutil docutils freezegun geoip2 gevent idna jinja2 libsass \
        lxml magic num2words openpyxl openssl passlib pil polib psutil psycopg2 pypdf2 qrcode reportlab requests rjsmin stdnum \
        tz vobject werkzeug xlrd xlsxwriter xlwt zeep; do
        needed+=("/usr/share/doc/python3-$library:python3-$library")
      done
      ;;
    hardware)
      needed+=(umockdev-run:umockdev /usr/lib/python3/dist-packages/gi/__init__.py:python3-gi
        "$(ls /usr/lib/*/girepository-1.0/UMockdev-1.0.typelib 2>/dev/null || echo /none)":gir1.2-umockdev-1.0
        qemu-system-x86_64:qemu-system-x86 busybox:busybox-static cpio:cpio ykman:yubikey-manager)
      ;;
    browser) needed+=(chromium-headless-shell:chromium-headless-shell
        /usr/share/fonts/truetype/liberation/LiberationSans-Regular.ttf:fonts-liberation
        "$(ls /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf 2>/dev/null || echo /none)":fonts-dejavu-core) ;;
    keepalived) needed+=(keepalived:keepalived curl:curl) ;;
    production)
      needed+=(openssl:openssl mmdebstrap:mmdebstrap systemd-nspawn:systemd-container strip:binutils ip:iproute2
        patchelf:patchelf /usr/share/doc/libatomic1/copyright:libatomic1)
      ;;
    container)
      needed+=(busybox:busybox-static tini:tini strip:binutils patchelf:patchelf
        "$(ls /usr/lib/*/libusb-1.0.so.0 2>/dev/null || echo /none)":libusb-1.0-0)
      ;;
    ansible) needed+=(ansible-playbook:ansible-core) ;;
    cloud) needed+=(skopeo:skopeo) ;;
    package) needed+=(lintian:lintian promtool:prometheus) ;;
    windows)
      needed+=(mmdebstrap:mmdebstrap x86_64-w64-mingw32-gcc:gcc-mingw-w64-x86-64-win32 swtpm:swtpm unzip:unzip)
      ;;
    etcd)
      needed+=(etcd:etcd-server go:golang-go
        /usr/share/gocode/src/go.etcd.io/etcd/clientv3/client.go:golang-etcd-server-dev)
      ;;
    zookeeper)
      needed+=(/usr/share/java/zookeeper.jar:libzookeeper-java java:default-jre-headless
        javac:default-jdk-headless)
      ;;
    redis) needed+=(redis-server:redis-server cc:gcc /usr/include/hiredis/hiredis.h:libhiredis-dev /usr/include/openssl/ssl.h:libssl-dev) ;;
    postgres) needed+=("$postgres") ;;
    exim) needed+=(exim4:exim4-daemon-light) ;;
    faketime) needed+=("$(ls /usr/lib/*/faketime/libfaketimeMT.so.1 2>/dev/null || echo /none)":libfaketime) ;;
    vendor) needed+=("$postgres" openssl:openssl nginx:nginx-light) ;;
    *)
      echo "system packages: no group is called $group; there are base, hardware, browser, windows, package, production, container, cloud, ansible, cluster, clients, databases, vendor, system, drills, erp-table, tryton, odoo, install, python, curl, openssl, nginx, rsyslog, slapd, java, dotnet, network, tpm, systemd, xmllint, exim, faketime, keepalived, postgres, etcd, zookeeper and redis" >&2
      exit 2
      ;;
  esac
done

# Several lanes may need packages at the same time: apt refuses a second one, and a package that is half installed looks
# whole. What apt starts does not keep the lock.
if ! $check && [ "$(id -u)" -eq 0 ] && command -v flock >/dev/null 2>&1; then
  exec 9>/var/lock/tranca-system-packages
  flock 9
fi
missing=()
for entry in "${needed[@]}"; do
  what=${entry%%:*}
  case $what in
    /*) [ -e "$what" ] ;;
    *) command -v "$what" >/dev/null 2>&1 ;;
  esac || [[ " ${missing[*]:-} " == *" ${entry##*:} "* ]] || missing+=("${entry##*:}")
done

if [ "${#missing[@]}" -eq 0 ]; then
  echo "system packages: nothing is missing"
  exit 0
fi
if $check; then
  echo "system packages missing: ${missing[*]}"
  exit 1
fi
if ! command -v apt-get >/dev/null 2>&1; then
  echo "system packages missing: ${missing[*]}; this system has no apt-get: install them by its own means" >&2
  exit 1
fi
if [ "$(id -u)" -ne 0 ]; then
  echo "system packages missing: ${missing[*]}; install them as root: sudo $0 $*" >&2
  exit 1
fi
echo "system packages: installing ${missing[*]}" >&2
export DEBIAN_FRONTEND=noninteractive
apt-get update -qq -o Acquire::Retries=3 9>&-
apt-get install -y -qq -o DPkg::Lock::Timeout=300 -o Acquire::Retries=3 --no-install-recommends "${missing[@]}" 9>&-
