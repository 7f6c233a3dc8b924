import { isBrunoFile } from '../../../../shared/imports/foreign-plan.ts'
import type { CollectionSigns } from '../reader.ts'

/** A request in YAML begins with `info`, and has its method and URL under its kind. */
function isYamlRequest(text: string): boolean {
  return /^info:\s*\n(?: .*\n|\s*\n)*? +type: *['"]?(?:http|graphql)\b/m.test(text) && /^(?:http|graphql):/m.test(text)
}

export const BRUNO: CollectionSigns = {
  isRoot: (files) => files.list('').some(({ name }) => name === 'bruno.json' || name === 'opencollection.yml'),
  isFile: (name, text) =>
    /\.bru$|^bruno\.json$|^opencollection\.yml$/.test(name) ||
    (name.endsWith('.yml') && (isYamlRequest(text()) || (name === 'folder.yml' && /^ +type: *folder\b/m.test(text())))),
  nameOfText: (text) => (isBrunoFile(text) ? 'request.bru' : isYamlRequest(text) ? 'request.yml' : null),
}
