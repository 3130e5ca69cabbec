// Keeps a node's record of play in its folder.
//
// `node-uploads.ts` gives it to the node. `services/backup/play-record.ts` says what it proves.
import { SectorFile } from '../../adapters/node/files/sector-file.ts';
import { playSpans, type PlaySpansFile } from '../../services/core/play-spans.ts';

const FILE = 'backup-play.json';

export function playSpansIn(nodeFolder: string): PlaySpansFile {
  const file = new SectorFile(`${nodeFolder}/${FILE}`);
  const read: PlaySpansFile['read'] = async () => playSpans.parse(JSON.parse(await file.read()), 'spans');
  // A file that can't be read proves no play. It must not keep the node from voting.
  return { read: () => read().catch(() => []), write: (spans) => file.write(JSON.stringify(spans)) };
}
