package io.shareddb.proxy.config;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses from which clients may connect: single addresses and CIDR blocks such as {@code 10.0.0.0/8} or
 * {@code fd00::/8}. An IPv4 address also matches its IPv4-mapped IPv6 form ({@code ::ffff:10.0.0.1}). Immutable.
 */
public final class AddressAllowList implements ClientAddresses {
    /** The number of bits that precede the IPv4 address in an IPv4-mapped IPv6 address. */
    private static final int MAPPED_PREFIX_BITS = 96;

    private final List<IpSubnetFilterRule> blocks;

    private AddressAllowList(List<IpSubnetFilterRule> blocks) {
        this.blocks = List.copyOf(blocks);
    }

    /** Parses {@code entries}, each of which is an address or a block. */
    public static AddressAllowList of(List<String> entries) {
        return parse(String.join(",", entries));
    }

    /**
     * Parses a comma-separated list of addresses and blocks. Whitespace around an entry is ignored.
     *
     * @throws IllegalArgumentException if entries are invalid; the message names all of them. Host names are invalid,
     *     because the address that a name resolves to can later belong to another machine.
     */
    public static AddressAllowList parse(String text) {
        List<IpSubnetFilterRule> blocks = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            if (entry.isBlank()) {
                continue;
            }
            try {
                blocks.add(parseBlock(entry.trim()));
            } catch (IllegalArgumentException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        if (blocks.isEmpty() && problems.isEmpty()) {
            problems.add("is empty, so no client could connect");
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("whitelist: " + String.join("; ", problems)
                    + " (expected: addresses such as 10.1.2.3 or blocks such as 10.0.0.0/8, separated by commas)");
        }
        return new AddressAllowList(blocks);
    }

    /** Returns whether {@code entry} is one address or one block. */
    public static boolean isValid(String entry) {
        try {
            parseBlock(entry);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static IpSubnetFilterRule parseBlock(String entry) {
        int slash = entry.indexOf('/');
        String address = slash < 0 ? entry : entry.substring(0, slash);
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        if (bytes == null) {
            boolean isHostName = address.chars().anyMatch(Character::isLetter) && !address.contains(":");
            throw new IllegalArgumentException(
                    "'" + entry + "' is " + (isHostName ? "a host name, whose address may change" : "not an address"));
        }
        int bits = bytes.length * 8;
        if (slash >= 0) {
            String prefix = entry.substring(slash + 1);
            if (!prefix.matches("[0-9]{1,3}") || Integer.parseInt(prefix) > bits) {
                throw new IllegalArgumentException("'" + entry + "' has a prefix other than 0 to " + bits);
            }
            bits = Integer.parseInt(prefix);
        }
        try {
            InetAddress network = InetAddress.getByAddress(bytes);
            if (network instanceof Inet4Address && bits > 32) { // The JDK converted an IPv4-mapped address to IPv4.
                if (bits < MAPPED_PREFIX_BITS) {
                    throw new IllegalArgumentException(
                            "'" + entry + "' is IPv4-mapped and needs a prefix of 96 to 128");
                }
                bits -= MAPPED_PREFIX_BITS;
            }
            return new IpSubnetFilterRule(network, bits, IpFilterRuleType.ACCEPT);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IP address length: " + bytes.length + " bytes", e);
        }
    }

    @Override
    public boolean allows(InetAddress address) {
        InetSocketAddress client = new InetSocketAddress(address, 0);
        return blocks.stream().anyMatch(block -> block.matches(client));
    }
}
