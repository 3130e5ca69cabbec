// Hands each message of another node, and each change of a link, to the parts of this node that need it.
//
// `node.ts` calls it once. Invariant: nothing that another node sends can break this one. Bytes that make no sense are
// logged and dropped, and the link goes on.
import { InvalidInputError } from '../base/errors.ts';
import { decodePeerMessage } from '../wire/peers/peer.ts';
import type { CommonClock } from './clock/common-clock.ts';
import type { NodeLinks } from './links/node-links.ts';
import type { TopologyLog } from './changes/topology-log.ts';
import type { NodeProbe } from './node-probe.ts';
import type { NodeRole, NodeSetting } from './core/node-role.ts';
import { nodeName } from './topology/topology.ts';
import { forbiddenIn, isLimitedGateway } from './gateway/gateway-rights.ts';

interface ListeningParts {
  readonly setting: NodeSetting;
  readonly common: CommonClock;
  readonly topologyLog: TopologyLog;
  readonly links: NodeLinks;
}

export function listenToPeers(parts: ListeningParts, role: NodeRole, probe: NodeProbe): void {
  const { setting, common, topologyLog, links } = parts;
  const { ports, troubles } = setting;
  const { peers, logger } = ports;
  peers.listen({
    received(from, frame) {
      try {
        const message = decodePeerMessage(frame);
        probe.received?.(from, message);
        const forbidden = forbiddenIn(setting, from, message);
        if (forbidden !== undefined) return logger.log('warn', 'gateway-refused', { from, sent: forbidden });
        common.askIfAlone();
        if (message.kind === 'clock' || message.kind === 'clock-asked') common.received(from, message);
        else if (message.kind === 'release') setting.releases?.received(from, message);
        else if (message.kind === 'prepared') setting.preparations.received(from, message);
        else if (message.kind === 'outcomes') setting.outcomeChecks.received(from, message);
        else if (message.kind === 'full') setting.playerRoom.heardFull();
        else if (message.kind === 'full-shard') setting.playerRoom.heardFullShard(message.log);
        else if (message.kind === 'short-of-memory') setting.memory.heardShort(message);
        else if (message.kind === 'rule-memory') setting.memory.budgets.heard(from, message);
        else if (message.kind === 'time-bills') setting.shares.later.heard(message.bills);
        else if (message.kind === 'link') for (const part of [links, setting.releases]) part?.heard(from, message.news);
        else if (message.kind === 'map') {
          topologyLog.hinted(message.revision);
          if (!isLimitedGateway(setting, from)) links.topologyCopies.hinted(from, message.revision);
        } else if (message.kind !== 'ask' || setting.releases?.refuses(from, message) !== true)
          role.received(from, message);
      } catch (cause) {
        if (!(cause instanceof InvalidInputError)) throw cause;
        logger.log('warn', 'unreadable-peer-message', { from, cause: cause.message });
      }
    },
    up(node) {
      troubles.end(`link ${node}`);
      if (links.comparesClockWith(node, common.isChecked)) common.up(node);
      setting.releases?.up(node);
      setting.outcomeChecks.forget(node);
      links.up(node);
      role.linkUp(node);
      topologyLog.up(node);
    },
    lost(node) {
      setting.releases?.lost(node);
      setting.preparations.lost(node);
      links.lost(node);
      role.linkLost(node);
    },
    refused: (node) => role.portRefused?.(node),
    unreachable(node, why) {
      troubles.report(`link ${node}`, `no link with ${nodeName(setting.topology, node)}: ${why}`);
    },
  });
}
