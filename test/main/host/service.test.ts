import { expect, test } from 'vitest'
import { Machine } from '../../../src/main/host/machine.ts'
import { requireSystemd, Service } from '../../../src/main/host/service.ts'
import { temporaryFolder } from '../../support/folder.ts'

test('a machine that cannot have the services says what it lacks', async () => {
  const folder = temporaryFolder()
  const machine = new Machine(folder.path, async () => ({ ok: true, output: 'systemd 239 (239-78.el8)' }))
  const check = (platform: NodeJS.Platform, uid?: number) => requireSystemd(machine, 'stampede x', { platform, uid })
  await expect(check('win32')).rejects.toThrow('only on Linux')
  await expect(check('linux', 0)).rejects.toThrow('needs systemd, which is not running')
  machine.write({ path: '/run/systemd/system/a', text: '', purpose: '' })
  await expect(check('linux', 1000)).rejects.toMatchObject({ hint: 'Run: sudo stampede x' })
  await expect(check('linux', 0)).rejects.toThrow('systemd 247 or newer; this is 239')
  folder.remove()
})

test('systemd reads paths with spaces, % and $ as they are', () => {
  const service = new Service(new Machine('/nowhere'), 'a', 'ExecStart=stampede worker\n')
  expect(service.files(['/opt/My App/$node', '/opt/100%/$a.js']).at(-1)!.text).toContain(
    '\nExecStart=\nExecStart="/opt/My App/$node" "/opt/100%%/$$a.js" worker\n',
  )
})
