export interface ShopReply {
  status: number
  /** JSON, or the content of an HTML page. */
  body: object | string
  cookie?: string
  location?: string
}
