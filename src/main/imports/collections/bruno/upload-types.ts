import { extensionOf, mimeTypeOf } from '../../../../shared/task/request/file-type.ts'

const OFFICE = 'application/vnd.openxmlformats-officedocument'

/** Bruno knows every registered type. These are the usual ones that other imports do not know. */
const TYPES: Readonly<Record<string, string>> = {
  '': 'application/octet-stream',
  bin: 'application/octet-stream',
  csv: 'text/csv',
  tsv: 'text/tab-separated-values',
  md: 'text/markdown',
  yaml: 'text/yaml',
  yml: 'text/yaml',
  doc: 'application/msword',
  xls: 'application/vnd.ms-excel',
  docx: `${OFFICE}.wordprocessingml.document`,
  xlsx: `${OFFICE}.spreadsheetml.sheet`,
  pptx: `${OFFICE}.presentationml.presentation`,
  zip: 'application/zip',
  gz: 'application/gzip',
  tar: 'application/x-tar',
  avif: 'image/avif',
  bmp: 'image/bmp',
  heic: 'image/heic',
  tif: 'image/tiff',
  tiff: 'image/tiff',
  webp: 'image/webp',
  mp3: 'audio/mpeg',
  ogg: 'audio/ogg',
  wav: 'audio/wave',
  mov: 'video/quicktime',
  mp4: 'video/mp4',
  webm: 'video/webm',
}

/** The type that Bruno gives a file in a multipart form; undefined if it is not known here. */
export function uploadTypeOf(path: string): string | undefined {
  const ending = extensionOf(path)
  return Object.hasOwn(TYPES, ending) ? TYPES[ending] : mimeTypeOf(path)
}
