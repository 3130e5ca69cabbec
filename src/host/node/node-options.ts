// The options of `bluemarble node`.

export interface NodeOptions {
  readonly topologyFile: string;
  readonly name: string;
  /** The node's own folder. The world's key lies beside the topology file. */
  readonly data: string;
  /** A studio's features, where the world has some. */
  readonly worldFile?: string | undefined;
  /** The digest of the code that the other nodes run. Without it, whoever starts this node must check that. */
  readonly code?: string | undefined;
  /** Where what is applied is written down, for a drill. */
  readonly tap?: string | undefined;
  /** Nodes without certificates may link with this one, which has some. */
  readonly letsOpenLinks: boolean;
  /** Where players alone are served besides, if it is a region node. */
  readonly playersPort?: number | undefined;
  /** Proxies on other machines that say how they were asked. */
  readonly trustProxy?: readonly string[] | undefined;
  /** How many bytes of its regions' audit logs the node keeps. The default is all. */
  readonly regionHistory?: number | undefined;
  /** Its supervisor keeps a part of the world alone: the world does not end with that. */
  readonly isApart: boolean;
}
