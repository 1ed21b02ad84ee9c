import Testing

@testable import LogShipping

@Suite struct OriginTests {
    @Test(arguments: [
        ("/var/log/nginx/access.log", "nginx"), ("/var/log/nginx/shop.example.error.log", "nginx"),
        ("/var/log/postgresql/postgresql-15-main.log", "postgresql"),
        ("/var/log/apache2/other_vhosts_access.log", "apache2"),
        ("/var/log/php8.2-fpm.log", "php-fpm"), ("/host/var/log/fail2ban.log", "fail2ban"),
        ("/var/log/backup-2026-08-20T10.log", "backup"), ("/var/log/syslog.2.gz", "syslog"),
        ("/var/log/shop/error.log", "shop"), ("/var/log/shop/shop.log", "shop"),
        ("/var/log/shop/web.log", "shop-web"), ("/var/log/shop/worker12.log", "shop-worker"),
        ("/var/log/shop/2026/08/20.log", "shop"), ("/var/log/apps/billing.log", "billing"),
        ("/var/log/jobs/6f1d0c1e-abcd-4a22-b333-444455556666.log", "jobs"),
        ("/var/log/supervisor/web-stderr---supervisor-xkqz.log", "web"),
        ("/srv/shop/releases/20260820/log/production.log", "shop"),
        ("/var/www/shop/storage/logs/laravel-2026-08-20.log", "shop"),
        ("/home/ann/.pm2/logs/api-out-3.log", "api"),
    ])
    func `a path names its program`(path: String, program: String) {
        #expect(FileProgram.name(ofPath: path) == program)
    }

    private func origin(_ fields: String) -> JournalOrigin {
        var origin = JournalOrigin()
        for field in fields.split(separator: " ") {
            let parts = field.split(separator: "=")
            Array(parts[1].utf8).withUnsafeBytes { origin.take(String(parts[0]), $0) }
        }
        return origin
    }

    @Test(arguments: [
        ("_SYSTEMD_UNIT=shop.service SYSLOG_IDENTIFIER=python UNIT=other.service", "shop"),
        ("_SYSTEMD_UNIT=postgresql@15-main.service", "postgresql"),
        ("_SYSTEMD_UNIT=init.scope SYSLOG_IDENTIFIER=systemd UNIT=shop.service", "shop"),
        ("_SYSTEMD_UNIT=init.scope SYSLOG_IDENTIFIER=systemd UNIT=session-7.scope", "systemd"),
        ("_COMM=systemd-coredum COREDUMP_UNIT=shop.service", "shop"),
        ("_SYSTEMD_UNIT=session-7.scope SYSLOG_IDENTIFIER=sudo", "sudo"),
        ("_SYSTEMD_UNIT=user@1000.service _SYSTEMD_USER_UNIT=bot.service", "bot"),
        ("_SYSTEMD_UNIT=cron.service SYSLOG_IDENTIFIER=/USR/SBIN/CRON", "cron"),
        ("_SYSTEMD_UNIT=cron.service SYSLOG_IDENTIFIER=backup", "backup"),
        ("_SYSTEMD_UNIT=run-u17.service _COMM=rsync", "rsync"), ("_TRANSPORT=kernel", "kernel"),
        ("_SYSTEMD_UNIT=docker.service CONTAINER_NAME=web", "web"),
    ])
    func `a journal entry names its program`(fields: String, program: String) {
        #expect(origin(fields).program == program)
    }

    @Test(arguments: [
        ("_TRANSPORT=stdout PRIORITY=6", true), ("_TRANSPORT=stdout PRIORITY=3", false),
        ("_TRANSPORT=syslog PRIORITY=6", false), ("CONTAINER_NAME=web PRIORITY=3", true),
    ])
    func `plain output states no priority`(fields: String, isUnstated: Bool) {
        #expect(origin(fields).isPriorityUnstated == isUnstated)
    }
}
