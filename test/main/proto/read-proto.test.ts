import { expect, test } from 'vitest'
import { compileRequest } from '../../../src/main/engine/request/compile-request.ts'
import { readProtoTexts } from '../../../src/main/proto/read-proto.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

test('a .proto file can define options', async () => {
  const text = `syntax = "proto3"; package shop;
    import "google/protobuf/descriptor.proto";
    extend google.protobuf.FieldOptions { bool secret = 50001; }
    message Pin { int32 value = 1 [(secret) = true]; }
    service Pins { rpc Check(Pin) returns (Pin); }`
  const { descriptor } = await readProtoTexts([{ name: 'shop.proto', text }])
  const request = { url: 'grpc://127.0.0.1:1/shop.Pins/Check', descriptor, message: '{"value":7}' }
  const { body } = compileRequest(requireTaskSpec({ load: { rate: 1, duration: '1s' }, request }))
  expect(body!.toString('hex')).toBe('00000000020807')
})
