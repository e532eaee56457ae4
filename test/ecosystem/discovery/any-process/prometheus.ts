import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestProcess } from '../../../harness/test-process.js';

export const PROMETHEUS = '/usr/bin/prometheus';

const configuration = (platformUrl: string): string => `
global: { scrape_interval: 3s }
scrape_configs:
  - job_name: services
    http_sd_configs: [{ url: '${platformUrl}/v1/prometheus/targets?tags=metrics', refresh_interval: 3s }]
    relabel_configs:
      - { source_labels: [__meta_corral_service], target_label: job }
      - { source_labels: [__meta_corral_id], target_label: instance }
      - { source_labels: [__meta_corral_metadata_metrics_path], regex: (.+), target_label: __metrics_path__ }
`;

type Labelled<Key extends string> = readonly Readonly<Record<Key, { readonly instance: string }>>[];

/** A Prometheus that finds its targets at a platform. */
export class Prometheus {
  readonly #process: TestProcess;

  constructor(directory: string, platformUrl: string) {
    writeFileSync(join(directory, 'prometheus.yml'), configuration(platformUrl));
    const flags = ['--config.file=prometheus.yml', '--storage.tsdb.path=series', '--web.listen-address=127.0.0.1:0'];
    this.#process = new TestProcess(PROMETHEUS, flags, { cwd: directory });
  }

  /** The sorted ids of its current targets of which it has stored a sample. */
  async scraped(): Promise<string[]> {
    const { activeTargets } = await this.#get<{ activeTargets: Labelled<'labels'> }>('targets?state=active');
    const { result } = await this.#get<{ result: Labelled<'metric'> }>('query?query=process_start_time_seconds');
    const sampled = new Set(result.map(({ metric }) => metric.instance));
    return activeTargets
      .map(({ labels: { instance } }) => (sampled.has(instance) ? instance : `no sample of ${instance}`))
      .sort();
  }

  async stop(): Promise<void> {
    await this.#process.kill();
  }

  async #get<T>(path: string): Promise<T> {
    const [, address] = await this.#process.untilOutput(/msg="Listening on" address=(\S+)/);
    return ((await (await fetch(`http://${address}/api/v1/${path}`)).json()) as { data: T }).data;
  }
}
