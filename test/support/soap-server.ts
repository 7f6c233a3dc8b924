import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { listen } from 'soap'

const FIELDS = { Order: 'customer', OrderResponse: 'id', Pay: 'id', PayResponse: 'state' }
const perMessage = (write: (name: string, field: string) => string) =>
  Object.entries(FIELDS)
    .map(([name, field]) => write(name, field))
    .join('')
const perOperation = (write: (name: string) => string) => ['Order', 'Pay'].map(write).join('')

export const WSDL = `<definitions xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/"
  xmlns:x="http://www.w3.org/2001/XMLSchema" xmlns:tns="urn:shop" targetNamespace="urn:shop">
  <types><x:schema targetNamespace="urn:shop" elementFormDefault="qualified">${perMessage(
    (name, field) => `<x:element name="${name}"><x:complexType><x:sequence>
      <x:element name="${field}" type="x:string"/></x:sequence></x:complexType></x:element>`,
  )}</x:schema></types>
  ${perMessage((name) => `<message name="${name}"><part name="parameters" element="tns:${name}"/></message>`)}
  <portType name="Shop">${perOperation(
    (name) =>
      `<operation name="${name}"><input message="tns:${name}"/><output message="tns:${name}Response"/></operation>`,
  )}</portType>
  <binding name="Shop" type="tns:Shop">
    <soap:binding style="document" transport="http://schemas.xmlsoap.org/soap/http"/>${perOperation(
      (name) => `<operation name="${name}"><soap:operation soapAction="${name}"/>
      <input><soap:body use="literal"/></input><output><soap:body use="literal"/></output></operation>`,
    )}</binding>
  <service name="Shop"><port name="Shop" binding="tns:Shop"><soap:address location="http://localhost/soap"/></port></service>
</definitions>`

/** A service of the package `soap`. `paid` lists the customers whose orders were paid. */
export async function startSoapServer(): Promise<{ url: string; paid: string[]; close(): void }> {
  const orders = new Map<string, string>()
  const paid: string[] = []
  const operations = {
    Order({ customer }: { customer: string }) {
      const id = `a&b-${orders.size}`
      orders.set(id, customer)
      return { id }
    },
    Pay({ id }: { id: string }) {
      if (orders.has(id)) paid.push(orders.get(id)!)
      return { state: orders.has(id) ? 'paid' : 'unknown' }
    },
  }
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  await new Promise((resolve) => void listen(server, '/soap', { Shop: { Shop: operations } }, WSDL, resolve))
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, paid, close: () => void server.close() }
}
