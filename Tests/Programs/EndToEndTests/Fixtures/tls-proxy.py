"""Takes TLS on a free port of 127.0.0.1, which it prints, and hands what comes on in plain:  tls-proxy.py CERTIFICATE KEY PORT"""
import asyncio
import ssl
import sys

certificate, key, port = sys.argv[1:4]


async def pipe(reader, writer):
    try:
        while data := await reader.read(1 << 16):
            writer.write(data)
            await writer.drain()
    except (ConnectionError, ssl.SSLError):
        pass
    finally:
        writer.close()


async def serve(reader, writer):
    behind_reader, behind_writer = await asyncio.open_connection("127.0.0.1", int(port))
    await asyncio.gather(pipe(reader, behind_writer), pipe(behind_reader, writer))


async def main():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    server = await asyncio.start_server(serve, "127.0.0.1", 0, ssl=context)
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()


asyncio.run(main())
