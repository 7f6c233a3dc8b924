import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parse } from 'yaml'
import { expect, test } from 'vitest'

const path = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url))
const read = (name: string): string => readFileSync(path(name), 'utf8')

interface Settings {
  appId: string
  protocols: { schemes: string[] }[]
  fileAssociations: { ext: string; mimeType: string }[]
  extraMetadata: { desktopName: string }
  linux: { executableName: string }
  deb: { fpm: string[]; depends: string[] }
  mac: { extendInfo: Record<string, string> }
}
const settings = parse(read('electron-builder.yml')) as Settings

test('the deb and the app for macOS make the command available in terminals', () => {
  expect(settings.deb.fpm).toContain('resources/linux/stampede=/usr/bin/stampede')
  expect(read('src/main/desktop/menu.ts')).toContain("id: 'install-command'")
})

test('links and stored runs open in the app', () => {
  expect(settings.protocols[0]!.schemes).toEqual(['stampede'])
  expect(settings.fileAssociations[0]).toMatchObject({ ext: 'stampede', mimeType: 'application/x-stampede' })
  expect(settings.extraMetadata.desktopName).toBe(`${settings.linux.executableName}.desktop`)
})

test('the deb depends on the libraries of Electron that GTK does not bring along', () => {
  expect(settings.deb.depends).toEqual(
    expect.arrayContaining(['libnss3', 'libgbm1', 'libx11-xcb1', 'libasound2t64 | libasound2']),
  )
})

test('Windows shows the notifications of the app, and macOS asks for the local network with a reason', () => {
  expect(read('src/main/desktop/registration.ts')).toContain(`setAppUserModelId('${settings.appId}')`)
  expect(settings.mac.extendInfo['NSLocalNetworkUsageDescription']).toContain('cluster')
})

test('the app for macOS is signed again after its fuses were changed', () => {
  const { electronFuses } = parse(read('electron-builder.release.yml')) as { electronFuses: Record<string, boolean> }
  expect(electronFuses['resetAdHocDarwinSignature']).toBe(true)
})

test('the fuses keep NODE_EXTRA_CA_CERTS, which Electron deletes together with NODE_OPTIONS', () => {
  expect(parse(read('electron-builder.release.yml')).electronFuses.enableNodeOptionsEnvironmentVariable).toBe(true)
})
