import { statSync } from 'node:fs';
import { resolve } from 'node:path';

const FILTERS = 'type.googleapis.com/envoy.extensions.filters.http';

/** The path at which Envoy can read a token file again, unless it is a pipe or a descriptor of this process. */
export function rereadablePath(file: string | undefined): string | undefined {
  if (file === undefined || /^\/(?:dev\/(?:fd\/|stdin)|proc\/)/.test(resolve(file))) return undefined;
  return statSync(file).isFile() ? resolve(file) : undefined;
}

/**
 * Filters for Envoy's connection to the platforms, which give each new xDS stream the token that the file has then. While the file is
 * missing or empty, the last token stays. A half-written one is rejected, and Envoy tries again.
 */
export function tokenFilters(path: string): object[] {
  // Lua escapes bytes in decimal.
  const literal = path.replaceAll(/["\\\p{Cc}]/gu, (character) =>
    Array.from(Buffer.from(character), (byte) => `\\${String(byte).padStart(3, '0')}`).join(''),
  );
  const script = `local token
function envoy_on_request(request)
  local file = io.open("${literal}", "rb")
  if file then
    local found = (file:read("*a") or ""):gsub("[^!-~]", "")
    file:close()
    if found ~= "" then token = found end
  end
  if token then request:headers():replace("authorization", "Bearer " .. token) end
end
`;
  return [
    {
      name: 'token',
      typed_config: { '@type': `${FILTERS}.lua.v3.Lua`, default_source_code: { inline_string: script } },
    },
    { name: 'codec', typed_config: { '@type': `${FILTERS}.upstream_codec.v3.UpstreamCodec` } },
  ];
}
