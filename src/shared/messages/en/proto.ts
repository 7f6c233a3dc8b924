import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about .proto files and gRPC messages. */
export const proto = {
  'proto.tooDeep': 'The message is nested more than {most} levels deep.',
  'proto.fieldUnknown': 'There is no field {field} in {type}.',
  'proto.notList': '{value} is not a list.',
  'proto.listExample': 'For example, write [1, 2].',
  'proto.group': '{name} is a group, which JSON cannot express.',
  'proto.typeMissing': 'The type of {name} is not described.',
  'proto.valueInvalid': '{value} is not a valid {type}.',
  'proto.objectExample': 'Write an object, for example {"id": 1}.',
  'proto.integerRange': 'Write a whole number from {least} to {most}. Put numbers above 2^53 in quotes.',
  'proto.notNumber': '{value} is not a number.',
  'proto.numberExample': 'For example, write 1.5.',
  'proto.notBoolean': '{value} is neither true nor false.',
  'proto.booleanExample': 'Write true or false.',
  'proto.notText': '{value} is not text.',
  'proto.bytesExample': 'Write bytes as base64.',
  'proto.timeExample': 'For example, write 2026-01-31T12:00:00Z, or {{now iso}}.',
  'proto.durationExample': 'Write seconds, for example 1.5s.',
  'proto.fieldMaskInvalid': '{value} is not a valid field mask.',
  'proto.fieldMaskExample': 'For example, write "user.name,items".',
  'proto.notObject': '{value} is not an object.',
  'proto.writeList': 'Write a list: […].',
  'proto.anyUnknown': 'There is no description for the @type {url}.',
  'proto.anyExample': 'For example, write "@type": "type.googleapis.com/shop.Item".',
  'proto.importFolders': 'Give the folders of its imports: --proto-path DIR, or request.protoPath.',
  'hint.checkPath': 'Check the path.',
  'proto.chooseImports': 'Also choose the files that it imports.',
  'proto.tooManyFiles': '{name} imports more than {most} files, or 32 MiB.',
  'proto.oneService': 'Give the .proto file of one service.',
  'proto.importsMissing': 'These imported files are missing: {files}.',
  'proto.checkFile': 'Check the file with protoc.',
  'file.missing': '{path} cannot be read: the file does not exist.',
  'proto.descriptorInvalid': 'This is not a valid FileDescriptorSet: {reason}.',
  'proto.serviceUnknown': 'There is no service {service}.',
  'proto.methodUnknown': 'The service {service} has no method {method}.',
  'proto.messageUnknown': 'There is no description for the type {type} of {service}/{method}.',
} as const

export const msg = messagesOf({ ...common, ...proto })
