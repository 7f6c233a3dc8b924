import { expect, test } from 'vitest'
import { permissionsText, settingChangesOf, settingsIn, withSettings } from '../../../src/main/host/worker-settings.ts'

test('flags change their own lines of worker.env, and an empty value removes one', async () => {
  const first = withSettings(
    '# mine\nTZ=UTC\n',
    await settingChangesOf({ allowHost: ['a.test', '*.b.test'], allowScripts: 'true', maxRate: '5k' }),
  )
  expect(first).toBe(
    '# mine\nTZ=UTC\nSTAMPEDE_ALLOW_HOSTS=a.test,*.b.test\nSTAMPEDE_ALLOW_SCRIPTS=true\nSTAMPEDE_MAX_RATE=5k\n',
  )
  expect(permissionsText(settingsIn(first))).toMatch(/a\.test, \*\.b\.test\. It executes the scripts/)
  expect(withSettings(first, await settingChangesOf({ allowScripts: 'true' }))).toBe(first)
  const second = withSettings(first, await settingChangesOf({ allowHost: [''], allowScripts: false }))
  expect(second).toBe('# mine\nTZ=UTC\nSTAMPEDE_MAX_RATE=5k\n')
  expect(permissionsText(settingsIn(second))).toMatch(/private networks only.*no scripts/)
})

test('a name with quotes and spaces is read back unchanged', async () => {
  const nodeName = String.raw`Ada's "big" $host \ 1`
  expect(settingsIn(withSettings(null, await settingChangesOf({ nodeName }))).get('STAMPEDE_NODE_NAME')).toBe(nodeName)
})

test.each([{ maxRate: 'fast' }, { allowHost: ['a\nB=c'] }, { nodeName: 'a\nB=c' }])(
  'a value that the worker would refuse is not stored: %j',
  (flags) => expect(settingChangesOf(flags)).rejects.toMatchObject({ code: 'bad-input' }),
)
