import type { TestPlatform } from '@corral/platform/testing';
import { decode, encode, type RecordType } from 'dns-packet';

export interface DnsResult {
  readonly rcode: string;
  /** `NAME TYPE DATA`; the data of an SRV record is its port. */
  readonly answers: readonly string[];
  readonly hasAuthority: boolean;
}

export async function askDns(platform: TestPlatform, name: string, type: RecordType): Promise<DnsResult> {
  const reply = decode((await platform.askDns(encode({ type: 'query', id: 1, questions: [{ name, type }] })))!);
  return {
    rcode: (reply as { readonly rcode?: string }).rcode ?? '',
    answers: (reply.answers ?? []).map((record) => {
      const data = record.type === 'SRV' ? record.data.port : (record as { readonly data: string }).data;
      return `${record.name} ${record.type} ${data}`;
    }),
    hasAuthority: reply.authorities?.length === 1,
  };
}
