# shellcheck shell=bash
# A story of one-server.sh: a server that has nginx already, from the set-up to the removal of the counter.
# Needs Linux.
new_server shared
add_packages nginx
refused behind-proxy on sh -c "$(block "Set it up" sh)"
follow "Beside your nginx"
[ ! -e "$server/usr/bin/caddy" ] || die "the set-up has installed Caddy"
same "public ports" "$(public_ports)" "tcp 0.0.0.0:80 tcp [::]:80"
refused "Visitors cannot reach" on likes check

# The owner adds a certificate.
CURL_CA_BUNDLE=$server/etc/nginx/likes.crt
on openssl req -x509 -noenc -subj /CN=likes.localhost -keyout /etc/nginx/likes.key -out /etc/nginx/likes.crt 2>/dev/null
sed -i 's/80;/443 ssl;/; /server_name/a ssl_certificate likes.crt; ssl_certificate_key likes.key;' \
  "$server/etc/nginx/conf.d/likes.conf"
on systemctl reload nginx
eventually "the server is healthy" healthy
same "the owner's site" "$(status http://127.0.0.1/)" 200

# The owner follows the warning of nginx's limits.
same "the advice for Debian's nginx" "$(on likes check | grep -o 'CLIENTS=[0-9]*')" CLIENTS=192
sed -i 's/worker_connections 768/worker_connections 8192/; 1i worker_rlimit_nofile 8192;' "$server/etc/nginx/nginx.conf"
on systemctl reload nginx
same "the check with raised limits" "$(on likes check)" "All is well."

rm -f "$work/guest.json"
visit "false 0" "true 1"
sign_in
same "an id with slashes" "$(like ann %2Fblog%2Fa%2F)" 202
same "a WebSocket" "$(websocket)" 101
erases doomed
behind_a_cdn
on systemctl stop nginx
refused "Visitors cannot reach" on likes check
on systemctl start nginx
on likes backup
before=$(state)

refused "Nothing was changed" on likes uninstall --purge <<<no
healthy
follow Uninstall
same "the counter's ports" "$(ss -Hltn 'sport > 9000 and sport < 10000')" ""
same "the backups" "$(find "$server/var/backups/likes" -type f | wc -l)" 3
give_jars "$kept/kafka"
on deploy/one-server/setup.sh
same "the likes after a new set-up" "$(state)" "$before"

echo "a broken 'line" >>"$settings"
on likes uninstall --purge <<<delete
same "what is left" "$(on find /etc /opt /usr/local /var -maxdepth 4 -name '*likes*' ! -path '/etc/nginx/*')" ""
refused "no such user" on id likes
