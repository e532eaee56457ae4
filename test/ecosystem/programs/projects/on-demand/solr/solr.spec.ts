/** Two Solr nodes in cloud mode through the loss of the ensemble's leader, and then of their overseer. The tests build on each other. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { buildDirectory, needsJavaCompiler, needsMaven } from '../../../foreign/support/tools.js';
import { describeWith } from '../../../../../harness/requirements.js';
import { installJavaProject } from '../../support/java-project.js';
import type { ProjectProcess } from '../../support/project-process.js';
import { PROJECTS_DIRECTORY, SESSION_TIMEOUT_MS, SETUP_TIMEOUT_MS, Stage, needsServer } from '../../support/stage.js';

const FOLDER = 'on-demand/solr';

interface SolrNode {
  readonly name: string;
  readonly url: string;
  readonly process: ProjectProcess;
}

interface ClusterStatus {
  readonly live_nodes: string[];
  readonly collections: Record<string, { readonly health: string }>;
}

async function call<T>(node: SolrNode, path: string, body?: unknown): Promise<T> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${node.url}/${path}`, body === undefined ? {} : post);
  if (!response.ok) throw new Error(`${path}: ${await response.text()}\n${node.process.log}`);
  return (await response.json()) as T;
}

const admin = <T>(node: SolrNode, query: string): Promise<T> => call<T>(node, `admin/collections?action=${query}`);

const statusOf = async (node: SolrNode): Promise<ClusterStatus> =>
  (await admin<{ cluster: ClusterStatus }>(node, 'CLUSTERSTATUS')).cluster;

const overseerOf = async (node: SolrNode): Promise<string> =>
  (await admin<{ leader: string }>(node, 'OVERSEERSTATUS')).leader;

describeWith('Solr', [needsServer, needsJavaCompiler, needsMaven], () => {
  const stage = new Stage();
  const indexed = new Map<string, string[]>();
  let nodes: SolrNode[];

  const expectHealthy = (collection: string): Promise<void> =>
    stage.eventually(async () => expect((await statusOf(nodes[0]!)).collections[collection]?.health).toBe('GREEN'));

  /** Creates a collection of two shards, with a replica of each on every running node. */
  async function create(collection: string): Promise<void> {
    await admin(nodes[0]!, `CREATE&name=${collection}&numShards=2&replicationFactor=${nodes.length}`);
    await expectHealthy(collection);
  }

  /** Adds documents, and expects every node to find them and all earlier ones. */
  async function indexAndSearch(collection: string): Promise<void> {
    const earlier = indexed.get(collection) ?? [];
    const documents = Array.from({ length: 50 }, (_, at) => ({ id: `document-${earlier.length + at}` }));
    // Solr rejects updates while it is disconnected from the ensemble.
    await stage.eventually(() => call(nodes[0]!, `${collection}/update?commit=true`, documents));
    const ids = [...earlier, ...documents.map(({ id }) => id)].sort();
    indexed.set(collection, ids);
    const query = `${collection}/select?q=*:*&rows=1000&sort=id+asc&shards.preference=replica.location:local`;
    for (const node of nodes) {
      await stage.eventually(async () => {
        const { response } = await call<{ response: { docs: { id: string }[] } }>(node, query);
        expect(response.docs.map(({ id }) => id)).toEqual(ids);
      });
    }
  }

  beforeAll(async () => {
    const startJava = installJavaProject(FOLDER);
    await stage.start();
    nodes = (await stage.takePorts(2)).map((port) => {
      const home = buildDirectory('solr');
      copyFileSync(join(PROJECTS_DIRECTORY, FOLDER, 'solr.xml'), join(home, 'solr.xml'));
      const properties = {
        zkHost: stage.connectString,
        zkClientTimeout: SESSION_TIMEOUT_MS,
        hostPort: port,
        'solr.default.confdir': join(PROJECTS_DIRECTORY, FOLDER, 'configset'),
        'solr.install.dir': home,
        'solr.log.dir': home,
      };
      const flags = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
      const process = stage.own(startJava('projects.SolrNode', [home, String(port)], flags));
      return { name: `127.0.0.1:${port}_solr`, url: `http://127.0.0.1:${port}/solr`, process };
    });
    await Promise.all(nodes.map((node) => node.process.ask('started')));
  }, SETUP_TIMEOUT_MS);

  afterAll(() => stage.close());

  it('creates a replicated collection and finds its documents', async () => {
    await create('products');
    await indexAndSearch('products');
  });

  it('shows a healthy ensemble on its status page', async () => {
    const { zkStatus } = await call<{ zkStatus: unknown }>(nodes[0]!, 'admin/zookeeper/status');
    expect(zkStatus).toMatchObject({ status: 'green', mode: 'ensemble', ensembleSize: 3 });
  });

  it('keeps its overseer and documents when the leader is killed, and creates a collection', async () => {
    const overseer = await overseerOf(nodes[0]!);
    await stage.killLeader();
    await stage.leader();
    await indexAndSearch('products');
    await create('reviews');
    await indexAndSearch('reviews');
    expect(await overseerOf(nodes[0]!)).toBe(overseer);
  });

  it('elects a new overseer and new shard leaders when the overseer is killed', async () => {
    await expectHealthy('products');
    const overseer = await overseerOf(nodes[0]!);
    await nodes.find(({ name }) => name === overseer)!.process.kill();
    nodes = nodes.filter(({ name }) => name !== overseer);
    const survivor = nodes[0]!;
    await stage.eventually(async () => expect((await statusOf(survivor)).live_nodes).toEqual([survivor.name]));
    await stage.eventually(async () => expect(await overseerOf(survivor)).toBe(survivor.name));
    await indexAndSearch('products');
    await create('offers');
    await indexAndSearch('offers');
  });
});
