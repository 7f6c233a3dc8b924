import { isHttpFile, isRequestList } from '../../../../shared/imports/request-lines.ts'
import type { CollectionSigns } from '../reader.ts'

/** Variables, settings, bodies, scripts, assertions and continued queries. */
const BEYOND_TARGETS = /\{\{[^{}\n]+\}\}|^[ \t]*(?:(?:#|\/\/) *@\w|@[\w.-]+ *:?=|[{[<>?&])|\sHTTP\/\d/m
/** A user and a password, which vegeta would send as they are written. */
const LOGIN = /^authorization: *(?:(?:basic|digest|ntlm) +[^\s=:]+[ :]|aws +\S+ ) *\S/im

/** For vegeta, `###` is a comment. But only vegeta names the file of a body after `@`. */
const isSeparated = (text: string): boolean => /^###/m.test(text) && !/^@/m.test(text)

export const HTTP_FILES: CollectionSigns = {
  // A file with nothing but requests and headers is a list of vegeta targets, whatever its name.
  isFile: (name, text) =>
    /\.(?:http|rest)$/i.test(name) &&
    !text().startsWith('{"method"') &&
    (!isRequestList(text()) ||
      isHttpFile(text()) ||
      BEYOND_TARGETS.test(text()) ||
      LOGIN.test(text()) ||
      isSeparated(text())),
  nameOfText: (text) => (isHttpFile(text.trimStart()) ? 'requests.http' : null),
}
