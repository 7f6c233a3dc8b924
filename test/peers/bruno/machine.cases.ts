// What a collection takes from outside its requests: certificates, and the variables of the machine.
import assert from 'node:assert/strict'
import { bruFiles, bruRequest } from '../../support/bruno-collections.ts'
import { SENT_CERTIFICATES, sentCertificates } from '../../support/certificate-sites.ts'
import { runIn, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { bruCommand } from './compare.ts'

const commands = (): string[][] => [
  [...bruCommand(), 'run', '--noproxy', '--env', 'local'],
  [...STAMPEDE, '.', '--users', '1', '-n', '1', '--env', 'local'],
]

async function passes(folder: string, command: string[], variables = {}): Promise<void> {
  const { code, output } = await runIn(folder, command, variables)
  assert.equal(code, 0, output)
}

export const cases: Cases = {
  async certificates(folder) {
    for (const command of commands()) {
      const sent = await sentCertificates((files) => {
        writeFiles(folder, files)
        return passes(folder, [...command, '--cacert', 'ca.pem'])
      })
      assert.deepEqual(sent, SENT_CERTIFICATES)
    }
    return `${SENT_CERTIFICATES.length} requests`
  },

  async 'variables and placeholders'(folder) {
    const request = bruRequest('post /beds/:id body: text', {
      'params:path': 'id: ',
      'body:text': '{{1}} {{process.env.BED}} {{process.env.USER}}',
    })
    writeFiles(folder, { ...bruFiles({ request })('{{process.env.GARDEN_URL}}'), '.env': 'BED=file' })
    for (const command of commands()) {
      const { requests } = await record((base) =>
        passes(folder, command, { GARDEN_URL: base, BED: 'machine', USER: 'ada' }),
      )
      assert.deepEqual(
        requests.map(({ url, body }) => [url, body]),
        [['/beds/:id', '{{1}} file ada']],
      )
    }
    return '1 request'
  },
}
