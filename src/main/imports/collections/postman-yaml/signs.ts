import type { CollectionFiles, CollectionSigns } from '../reader.ts'

/** Recognises Postman's collection format 3: a folder with a YAML file for each request. */

export const REQUEST_ENDING = /\.request\.ya?ml$/i
/** Holds the settings of its folder, and saved examples. */
export const RESOURCES = '.resources'

const KIND = /^["']?\$kind["']?[ \t]*:[ \t]*["']?(?:collection|[\w.]+-request)\b/m

export const POSTMAN_YAML: CollectionSigns = {
  isRoot(files, names) {
    const collections = names.findLastIndex((name, i) => name === 'collections' && names[i - 1] === 'postman')
    if (collections >= 0) return collections === names.length - 2 && hasRequests(files, '')
    const isDefined = (up: number): boolean => definitionIn(files, '../'.repeat(up)) !== undefined
    return isDefined(0) && !names.some((_, i) => isDefined(i + 1)) && hasRequests(files, '')
  },
  isFile: (name, text) => (REQUEST_ENDING.test(name) || isDefinition(name)) && KIND.test(text()),
  nameOfText: (text) => (KIND.exec(text)?.[0].endsWith('-request') === true ? 'request.request.yaml' : null),
}

function isDefinition(name: string): boolean {
  return /^definition\.ya?ml$/.test(name)
}

/** The path of the file with the settings of a folder. @param folder empty, or with `/` at its end. */
export function definitionIn(files: CollectionFiles, folder: string): string | undefined {
  const found = files.list(folder + RESOURCES).find(({ name }) => isDefinition(name))
  return found && `${folder}${RESOURCES}/${found.name}`
}

function hasRequests(files: CollectionFiles, folder: string): boolean {
  return files
    .list(folder)
    .some(({ name, isFolder }) =>
      isFolder ? name !== RESOURCES && hasRequests(files, `${folder}${name}/`) : REQUEST_ENDING.test(name),
    )
}
