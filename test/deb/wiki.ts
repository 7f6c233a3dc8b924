import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { endWithTests } from '../support/end-with-tests.ts'
import { freePort, untilListens } from '../support/ports.ts'

export const DOKUWIKI = '/usr/share/dokuwiki'

/**
 * Starts Debian's DokuWiki on PHP's own server, with its data in a folder. Only these users can read it.
 * @param names the password of each is `secret-` and the name.
 */
export async function startDokuWiki(folder: string, names: string[]) {
  const [conf, data, logins] = ['conf', 'data', 'logins.log'].map((name) => join(folder, name))
  mkdirSync(folder)
  cpSync('/etc/dokuwiki', conf, { recursive: true, dereference: true })
  cpSync('/var/lib/dokuwiki/data', data, { recursive: true, dereference: true })
  const account = (name: string) =>
    `${name}:${createHash('md5').update(`secret-${name}`).digest('hex')}:${name}::user\n`
  writeFileSync(join(conf, 'users.auth.php'), names.map(account).join(''))
  writeFileSync(join(conf, 'acl.auth.php'), '* @ALL 0\n* @user 8\n')
  writeFileSync(
    join(conf, 'local.php'),
    `<?php $conf['useacl'] = 1; $conf['updatecheck'] = 0; $conf['savedir'] = '${data}';`,
  )
  const noteUser = `fn() => file_put_contents('${logins}', ($_SERVER['REMOTE_USER'] ?? '') . "\\n", FILE_APPEND)`
  writeFileSync(
    join(folder, 'first.php'),
    `<?php define('DOKU_CONF', '${conf}/'); register_shutdown_function(${noteUser});`,
  )
  const port = await freePort()
  const settings = [
    `auto_prepend_file=${join(folder, 'first.php')}`,
    `session.save_path=${folder}`,
    'error_reporting=0',
  ]
  const server = spawn('php', [...settings.flatMap((one) => ['-d', one]), '-S', `127.0.0.1:${port}`, '-t', DOKUWIKI])
  let log = ''
  endWithTests(server).stderr.on('data', (chunk) => (log += chunk))
  await untilListens(server, port)
  return {
    url: `http://127.0.0.1:${port}/doku.php`,
    /** The statuses in the server's log, and who was logged in, since the last call. */
    takeLog() {
      const statuses: Record<string, number> = {}
      for (const [, status] of log.matchAll(/ \[(\d{3})\]: /g)) statuses[status] = (statuses[status] ?? 0) + 1
      const users = [...new Set(readFileSync(logins, 'utf8').match(/.+/g))].sort()
      log = ''
      writeFileSync(logins, '')
      return { statuses, users }
    },
  }
}
